using Akka.Actor;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Telemetry;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A story of a cluster that heals itself, in which messages can be held back.</summary>
internal sealed class HealingStory : Breakage
{
    private readonly List<Action> _held = [];
    private readonly Dictionary<string, StateKind> _kinds = [];

    public HealingStory(
        int servers = 3, ServerRules? rules = null, Func<RaftNodeSettings, RaftNodeSettings>? settings = null,
        bool discovers = false)
    {
        Rules = rules ?? ServerRules.Default;
        var node = new WorldSettings().Node with { Heals = true, VerifyInterval = Story.Second };
        var machine = RegisterWorkload.Store with
        {
            Create = (_, id) =>
                _kinds.TryGetValue(id.Value, out var kind) ? new OfKind(kind) : new KeyValueMachine(),
            Digest = made => RegisterWorkload.Store.Digest((made as OfKind)?.Inner ?? made),
        };
        Story = new Story(
            servers, breakage: this, node: settings?.Invoke(node) ?? node, machine: machine,
            discovers: discovers);
        World.StartServers();
    }

    public override ServerRules Rules { get; }

    public Story Story { get; }

    public World World => Story.World;

    /// <summary>The committed members, such as <c>(s1 s2.gen2+ s3)</c>.</summary>
    public string Members => World.Protocol.Members.ToString();

    /// <summary>Whether a message to a host is held back until <see cref="Deliver"/>.</summary>
    public Func<string, object, bool> Holds { get; set; } = (_, _) => false;

    /// <summary>Changes the messages that arrive.</summary>
    public Func<object, object> Changes { get; set; } = message => message;

    /// <summary>Gets the addresses with which a server closes its connections.</summary>
    public Action<SimulatedServer, string> Reconnects { get; set; } = (_, _) => { };

    public int HeldCount => _held.Count;

    /// <summary>A cluster with a leader and some entries.</summary>
    public HealingStory InUse()
    {
        Story.Puts("ann", "a", times: 5);
        Story.RunFor(Story.Second);
        return this;
    }

    /// <returns>What undoes the damage.</returns>
    public Action Damages(SimulatedServer server)
    {
        server.LosePower("as its disk is damaged");
        var undo = DiskDamage.FlipBit(server, World.Loop.Dice.Fork("flip"))!;
        server.Start();
        return undo;
    }

    /// <summary>The same in a process that stays, and so remembers its repairs.</summary>
    public static void DamagesWhileItRuns(SimulatedServer server)
    {
        DamagesLog(server);
        var (host, readAgain) = (server.Host!, new RestartAs(server.Id, NewDisk: null));
        host.Run(() => host.System.ActorSelection("/user/raft").Tell(readAgain));
    }

    /// <summary>The server finds this damage when it next opens its log.</summary>
    public static void DamagesLog(SimulatedServer server)
    {
        var segment = server.Disk.DurableFiles.Values.Last(file => LogProofs.ProvenBytes(file) > 0);
        segment.Flip(SegmentHeader.Bytes, bits: 1);
        server.IsDamaged = true;
    }

    public static void Wipes(SimulatedServer server)
    {
        server.LosePower("to get a new disk");
        DiskDamage.Wipe(server);
        server.Start();
    }

    /// <summary>Restarts a server with a store that claims to be a machine of this kind.</summary>
    public void Runs(SimulatedServer server, StateKind kind)
    {
        _kinds[server.Name] = kind;
        server.Kill("for another program");
        server.Start();
    }

    public void AwaitsRepairOf(SimulatedServer server, int generation = 2)
    {
        var id = new ServerId($"{server.Name}.gen{generation}");
        Story.RunUntil(
            () => World.Protocol.Members is { IsJoint: false } members && members.IsVoter(id)
                && server is { Repairs.HasOldData: false } && server.Id == id,
            $"{id} votes, and has deleted the old data");
        server.IsDamaged = false;
    }

    /// <summary>The members stay as they are for some seconds, and the server gives this reason.</summary>
    public void Waits(SimulatedServer server, string reason)
    {
        var (members, setAsides) = (Members, server.Repairs.SetAsides);
        Story.RunFor(4 * Story.Second);
        Assert.Equal((members, setAsides), (Members, server.Repairs.SetAsides));
        Assert.Contains(reason, ProblemsOf(server), StringComparison.Ordinal);
    }

    public string ProblemsOf(SimulatedServer server) =>
        string.Join('\n', Asks<Problem[]>(server, new AskProblems()).Select(problem => problem.Text));

    public T Asks<T>(SimulatedServer server, object question)
    {
        object? answer = null;
        server.Ask(question, given => answer = given);
        Story.RunUntil(() => answer is not null, $"{server.Name} answers");
        return (T)answer!;
    }

    public void Deliver()
    {
        Holds = (_, _) => false;
        _held.ForEach(deliver => deliver());
        _held.Clear();
    }

    public override void OnReconnect(SimulatedServer server, string address) => Reconnects(server, address);

    public override object? Arriving(
        World world, Host to, object message, IActorRef receiver, IActorRef sender)
    {
        if (!Holds(to.Name, message)) return Changes(message);

        _held.Add(() =>
        {
            if (to.IsAlive) to.Run(() => receiver.Tell(message, sender));
        });
        return null;
    }

    private sealed class OfKind(StateKind kind) : MachineDecorator(new KeyValueMachine()), IBuiltInMachine
    {
        public StateKind Kind => kind;
    }
}
