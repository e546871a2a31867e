using RaftAkka.Settings;
using RaftAkka.Targets;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// An environment, such as production or staging: machines whose settings list only each other, and that are
/// meant to be one cluster. Unless told otherwise, all sites use the same name for their clusters.
/// </summary>
internal sealed class ClusterSite(
    DataCenter center, string name, int size, bool discovers, RaftNodeSettings node)
{
    private readonly List<SiteMachine> _machines = [];
    private int _machinesEver;

    public DataCenter Center => center;

    public string Name => name;

    public ClusterId Cluster { get; init; } = center.World.Cluster;

    /// <summary>The backup target of its servers; null for no backups.</summary>
    public IBackupTarget? Target { get; init; }

    /// <summary>How much longer that target takes for a restore's mark.</summary>
    public TimeSpan MarkDelay { get; set; }

    /// <summary>The number of voters that the operator wants.</summary>
    public int Size => size;

    public int Majority => (size / 2) + 1;

    /// <summary>Whether the settings have <c>raft.servers</c>, and not <c>raft.members</c>.</summary>
    public bool Discovers => discovers;

    /// <summary>The settings that all of its servers share, from their next start on.</summary>
    public RaftNodeSettings Node { get; set; } = node;

    /// <summary>The machines in use.</summary>
    public IReadOnlyList<SiteMachine> Machines => _machines;

    /// <summary>
    /// The machine whose own settings, and those of clients, still list only it; null if none.
    /// </summary>
    public SiteMachine? OnlyListed { get; set; }

    /// <summary>The addresses in the settings of its clients.</summary>
    public IReadOnlyList<string> Seeds =>
        OnlyListed is { } only ? [only.Address] : [.. _machines.Select(machine => machine.Address)];

    /// <summary>The founding id of its first leader; none before that.</summary>
    public FoundingId Founding { get; private set; }

    /// <summary>The acknowledged writes that the cluster has to keep.</summary>
    public List<string> Acknowledged { get; } = [];

    /// <summary>The leader of the latest term; null if no machine leads.</summary>
    public SiteMachine? Leader =>
        _machines.Where(machine => machine.Leads).MaxBy(machine => machine.View.Term);

    /// <summary>Sets up a machine that does not run yet.</summary>
    public SiteMachine Add(Volume volume, ServerId? id = null)
    {
        var host = $"{name}{++_machinesEver}";

        // The founders of all sites have the same ids, unless those come from their addresses.
        id ??= new ServerId(discovers || _machinesEver > size ? host : $"n{_machinesEver}");
        var machine = new SiteMachine(this, host, id.Value, volume);
        _machines.Add(machine);
        center.Add(machine);
        return machine;
    }

    /// <summary>Stops a machine, and takes it out of the settings.</summary>
    public void Retire(SiteMachine machine)
    {
        machine.Stop();
        _machines.Remove(machine);
    }

    /// <summary>Lets a retired machine run again.</summary>
    public void TakeBack(SiteMachine machine)
    {
        _machines.Add(machine);
        machine.Start();
    }

    public void StartAll() => _machines.ForEach(machine => machine.Start());

    /// <summary>Stops all machines, and gives them empty volumes. Their next cluster is no twin.</summary>
    public void LoseAllVolumes()
    {
        foreach (var machine in _machines)
        {
            machine.Stop();
            machine.Volume = new Volume(center);
        }

        // An empty server that gets a last message of the old cluster would wait for that cluster.
        center.Wait(0.5);
        Founding = FoundingId.None;
    }

    /// <summary>Some machines, in a random order.</summary>
    public SiteMachine[] Pick(int count, SiteMachine? except = null)
    {
        var all = _machines.Where(machine => machine != except).ToList();
        center.Dice.Shuffle(all);
        return [.. all.Take(count)];
    }

    public RaftNodeSettings SettingsOf(SiteMachine machine)
    {
        SiteMachine[] listed = machine == OnlyListed ? [machine] : [.. _machines];
        SiteMachine[] members = discovers ? [machine] : listed;
        return Node with
        {
            Cluster = Cluster,
            Group = center.World.Group,
            Server = machine.Id,
            Members = [.. members.Select(one => new MemberAddress(one.Id, one.Address))],
            Servers = discovers ? [.. listed.Select(one => one.Address)] : [],
            HasDerivedId = discovers,
            ReplacesEmpty = machine.ReplacesEmpty,
            DataDirectory = machine.Volume.Name,
        };
    }

    /// <summary>Call when one of its machines leads.</summary>
    public void OnLeader(SiteMachine leader, FoundingId founding)
    {
        if (Founding == FoundingId.None) Founding = founding;
        center.World.Violations.Require(
            founding == Founding, OperatorPromises.NoTwin,
            $"{leader.Name} leads the cluster {founding}, beside the cluster {Founding}");
    }
}
