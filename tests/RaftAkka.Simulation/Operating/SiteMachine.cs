using System.Text;
using Akka.Actor;
using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Sessions;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// A machine with an address, which runs the real node on any volume. It is tied to neither a log nor a
/// cluster, so the checks of one Raft history do not watch it, as they do a <see cref="SimulatedServer"/>.
/// </summary>
internal sealed class SiteMachine(ClusterSite site, string name, ServerId id, Volume volume)
{
    private readonly Dice _dice = site.Center.Dice.Fork($"machine {name}");
    private KeyValueMachine? _store;
    private long _segmentsEver;

    public ClusterSite Site => site;

    public string Name => name;

    public string Address { get; } = World.AddressAt(name);

    /// <summary>The id in its settings.</summary>
    public ServerId Id { get; } = id;

    /// <summary>The mounted volume. Change it only while no process runs.</summary>
    public Volume Volume { get; set; } = volume;

    /// <summary>The volume that belongs here, while another one is mounted; otherwise null.</summary>
    public Volume? RightVolume { get; set; }

    /// <summary>Its <c>raft.healing.replace-empty</c>, from the next start on.</summary>
    public bool ReplacesEmpty { get; set; } = site.Node.ReplacesEmpty;

    /// <summary>Creates its state machine, from the next start on; null for the store.</summary>
    public Func<IStateMachine>? Program { get; set; }

    /// <summary>The process that runs; null while there is none.</summary>
    public Host? Host { get; private set; }

    /// <summary>Why the last process has ended by itself; null if it has not.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The latest view of the running server.</summary>
    public ClusterView View { get; private set; } = ClusterView.Empty;

    /// <summary>The id under which it has last tried to open its log.</summary>
    public ServerId PresentId { get; private set; } = id;

    /// <summary>How often its processes have tried to open a log.</summary>
    public int Openings { get; private set; }

    public bool Leads => Host is not null && View.Leader == PresentId;

    private World World => site.Center.World;

    /// <summary>Whether the state of the latest process has a key.</summary>
    public bool Holds(string key)
    {
        var bytes = Encoding.UTF8.GetBytes(key);
        return _store is not null
            && ReplyReader.TryGet(bytes, _store.Query(Request.Get(bytes)), out var entry)
            && entry is not null;
    }

    public void Start()
    {
        if (Host is not null) return;

        (Failure, View, site.Center.LastChange) = (null, ClusterView.Empty, World.Loop.Now);
        var host = Host = new Host(World.Loop, name)
        {
            Filter = Filter,
            Handling = (owner, envelope) => World.OnHandling(name, owner, envelope),
        };
        host.Listen(news => OnFailed(host, ((RaftNodeFailed)news).Cause), typeof(RaftNodeFailed));
        host.Listen(news => OnError((Error)news), typeof(Error));
        var settings = site.SettingsOf(this);
        host.Run(
            () => host.System.ActorOf(RaftNode.Props(settings, Parts(host, settings)), World.Group.Value));
        World.Events.Add(name, $"starts on {Volume.Name}");
    }

    public void Stop()
    {
        if (Host is not { } host) return;

        (Host, site.Center.LastChange) = (null, World.Loop.Now);
        host.Kill();
        World.Remoting.Forget(host);
        World.Events.Add(name, "stops");
    }

    public void LosePower()
    {
        Stop();
        Volume.LosePower();
    }

    /// <summary>Stops the process, and starts another on a volume that stays.</summary>
    public void RestartOn(Volume next)
    {
        Stop();
        (Volume, RightVolume) = (next, null);
        Start();
    }

    /// <summary>The same on a volume that does not belong here.</summary>
    public void RestartByMistakeOn(Volume wrong)
    {
        var right = Volume;
        RestartOn(wrong);
        RightVolume = right;
    }

    /// <summary>One of the node's actors, if the process runs and has it.</summary>
    public (Host Host, IActorRef Actor)? Receiver(string actor)
    {
        if (Host is not { } host) return null;

        var guardian = (ActorRefWithCell)((ExtendedActorSystem)host.System).Guardian;
        return guardian.GetSingleChild(World.Group.Value) is ActorRefWithCell node
            && node.GetSingleChild(actor) is ActorRefWithCell found
                ? (host, found)
                : null;
    }

    private RaftNodeParts Parts(Host host, RaftNodeSettings settings)
    {
        var mounted = Volume;
        var log = new LogSettings
        {
            SegmentBytes = settings.SegmentBytes,
            TailBytesMax = settings.CacheBytesMax,
            DrawMarkKey = () => ++_segmentsEver,
            OldData = mounted.OldDataFor(host),
        };
        var restore = site.Target is { } target
            ? new VolumeRestore(site.Center, host, settings, target) { MarkDelay = site.MarkDelay }
            : null;
        return new RaftNodeParts
        {
            Log = DurableLog.Props(
                () => restore?.OpenLog(mounted) ?? mounted.Log.Mount(host), log,
                () => mounted.Snapshots.Files.Keys.Any(SnapshotFileNames.IsAny)),
            Snapshots = () => new SnapshotStore(() => mounted.Snapshots.Mount(host)),
            Machine = Program ?? (() => _store = new KeyValueMachine()),
            Executor = new SimulatedExecutor(host),
            Peers = _ => new SitePeers(this, host),
            Discover = () => Task.FromResult(settings.Seeds),
            ReadFounding = () => mounted.Founding,
            BackupTarget = site.Target is null ? null : () => site.Target,
            EarlierBackups = restore,
            Sessions = ClientSessions.Props,
            Incarnation = _dice.Below(int.MaxValue) * ((1L << 20) + 1),
            Random = new Random(_dice.Below(int.MaxValue)),
            Rules = World.Rules,
        };
    }

    private bool Filter(IActorRef receiver, ref Envelope envelope)
    {
        switch (envelope.Message)
        {
            case ViewChanged changed when receiver.Path.Name == World.Group.Value:
                OnView(changed.View);
                break;
            case OpenLog open: OnOpen(open); break;
            case LogOpened opened: Volume.Disk = opened.Disk; break;
            case WriteLog write: site.Center.Disks.OnWritten(write.Entries); break;
        }

        envelope = new Envelope(World.Break.Told(envelope.Message), envelope.Sender);
        return true;
    }

    private void OnView(ClusterView view)
    {
        View = view;
        if (view.Founding is not { } founding || founding == FoundingId.None) return;

        Volume.Founding = founding;
        if (Leads) site.OnLeader(this, founding);
    }

    private void OnOpen(OpenLog open)
    {
        (PresentId, Openings) = (open.Identity.Server, Openings + 1);
        if (!open.SetsAside) return;

        site.Center.Note("a server sets its data aside", name);
        World.Violations.Require(
            !Volume.Founding.Contradicts(site.Founding), OperatorPromises.ForeignDataStays,
            $"{name} of the cluster {site.Founding} sets the data of {Volume.Founding} aside");
        World.Violations.Require(
            Volume.IsUnsound || !site.Center.Disks.Contains(Volume.Disk), OperatorPromises.RepairIsHarmless,
            $"{name} gives up the sound log on {Volume.Name}");
    }

    private void OnFailed(Host host, Exception cause)
    {
        World.Events.Add(name, "fails:", cause);
        World.Violations.Require(
            SimulatedServer.IsTheDisks(cause) || cause is UnusableLogException { Owner: not null }
                || (cause is UnusableLogException && Volume.IsUnsound),
            "a node stops only over its disk", $"{name} stops: {cause.GetType().Name}: {cause.Message}");
        World.Loop.Agenda.Plan(World.Loop.Now, host, () =>
        {
            Stop();
            Failure = cause;
        });
    }

    private void OnError(Error error)
    {
        if (error.Cause is not null) World.OnActorFailed(name, error.Cause);
    }
}
