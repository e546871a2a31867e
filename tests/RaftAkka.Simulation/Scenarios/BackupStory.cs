using RaftAkka.Backups;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A story of a cluster with backups. It may lose one second.</summary>
internal sealed class BackupStory
{
    public static readonly FoundingId Founding = new(0x7_0000_0001);

    /// <param name="target">The target of all servers; null for a new one.</param>
    /// <param name="founding">The cluster's founding id; null for <see cref="Founding"/>.</param>
    /// <param name="settings">Changes the servers' settings.</param>
    /// <param name="servers">The number of servers.</param>
    public BackupStory(
        MemoryTarget? target = null, FoundingId? founding = null,
        Func<RaftNodeSettings, RaftNodeSettings>? settings = null, int servers = 3)
    {
        Target = target ?? new MemoryTarget();
        var usual = new WorldSettings
        {
            Founding = founding ?? Founding,
            BackupTarget = server => OwnTargets.GetValueOrDefault(server.Name, Target),
        };
        var node = usual.Node with { BackupLossMax = Story.Second };
        Story = new Story(servers, node: settings?.Invoke(node) ?? node, usual: usual);
        Checks = new BackupChecks(World, Target);
    }

    public Story Story { get; }

    public World World => Story.World;

    public MemoryTarget Target { get; }

    /// <summary>The servers that see another target, from their next start on.</summary>
    public Dictionary<string, MemoryTarget> OwnTargets { get; } = [];

    public BackupChecks Checks { get; }

    public BackupCatalogue Catalogue => Checks.Catalogue;

    public string LeadersProblems => ProblemsOf(Story.Leader);

    /// <summary>Starts the servers, and writes a little.</summary>
    public BackupStory Started()
    {
        World.StartServers();
        Story.Puts("ann", "a", times: 3);
        return this;
    }

    /// <summary>The latest moment gets all writes, and has the cluster's state.</summary>
    public BackupStory IsBackedUp()
    {
        Checks.AwaitLatest();
        RunFor(seconds: 0.2);   // The leader lists its last upload.
        return this;
    }

    /// <summary>Gives the stopped servers other addresses, also in their settings.</summary>
    public void MoveTo(string site)
    {
        foreach (var server in World.Servers) server.Addresses = [World.AddressAt(site + server.Name)];
        foreach (var server in World.Servers)
            server.Named = [.. World.Servers.Select(one => new MemberAddress(one.Id, one.Addresses[0]))];
    }

    public void RunFor(double seconds) => Story.RunFor(seconds * Story.Second);

    /// <summary>Runs this cluster and another at the same time.</summary>
    public void RunBeside(BackupStory other, int seconds)
    {
        for (var step = 0; step < 4 * seconds; step++)
        {
            RunFor(0.25);
            other.RunFor(0.25);
        }
    }

    /// <summary>Lets the time pass in which another cluster has run.</summary>
    public BackupStory After(BackupStory other)
    {
        Story.RunFor(other.World.Loop.Now - World.Loop.Now);
        return this;
    }

    /// <summary>The names that this cluster's servers write or delete from now on.</summary>
    public List<string> WatchChanges(MemoryTarget? target = null)
    {
        List<string> changed = [];
        (target ?? Target).Fails = (step, name) =>
        {
            if (step is TargetStep.Begin or TargetStep.Delete && Host.RunningOrNull?.Loop == World.Loop)
                changed.Add(name);
            return false;
        };
        return changed;
    }

    public string ProblemsOf(SimulatedServer server) => string.Join('\n', StatusOf(server).Problems);

    public ServerStatus StatusOf(SimulatedServer server)
    {
        object? answer = null;
        server.Ask(new AskStatus(World.Cluster, World.Group), given => answer = given);
        Story.RunUntil(() => answer is not null, $"{server.Name} answers");
        return (ServerStatus)answer!;
    }
}
