using RaftAkka.Protocol.Rules;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>A state of a <see cref="StartModel"/>.</summary>
/// <param name="Servers">The servers of all groups.</param>
/// <param name="Target">What the target has of each group.</param>
/// <param name="Losses">The number of volumes that were lost.</param>
internal sealed record StartState(Row<StartingServer> Servers, Row<InTarget> Target, int Losses = 0)
{
    public StartState With(StartingServer server) =>
        this with { Servers = Servers.With(server.Slot, server) };

    public bool HasBackups(int group) => Target[group] == InTarget.Present;

    public StartState WithBackups(int group) => this with { Target = Target.With(group, InTarget.Present) };

    /// <summary>The other servers of a server's group.</summary>
    public StartingServer[] PeersOf(StartingServer server) =>
        [.. Servers.All.Where(other => other.Group == server.Group && other.Node != server.Node)];

    /// <summary>The server of the other group on a server's node; null with one group.</summary>
    public StartingServer? SiblingOf(StartingServer server) =>
        Array.Find(Servers.All, other => other.Node == server.Node && other.Group != server.Group);

    public override string ToString() => $"{Servers}; backups: {Target}";
}

internal enum InTarget
{
    None,

    /// <summary>A mount or a copy has yet to bring them.</summary>
    Late,

    Present,
}

/// <summary>A server of a <see cref="StartModel"/>.</summary>
internal sealed record StartingServer(int Slot, int Group, int Node)
{
    public OwnLog Log { get; init; }

    /// <summary>Its last listing of the target.</summary>
    public TargetState Listed { get; init; } = TargetState.Unknown;

    public SiblingFacts? ListedSibling { get; init; }

    /// <summary>Whether a download has told it whose backups they are.</summary>
    public bool KnowsSource { get; init; }

    public bool HasToldTarget { get; init; }

    /// <summary>Whether the target had backups of its group at its start. Only the checks use this.</summary>
    public bool BeganBesideBackups { get; init; }

    /// <summary>The same for the other group.</summary>
    public bool BeganBesideSiblings { get; init; }

    public ServerId Id => Row.Name(Node);

    public override string ToString() => $"{Id}{Group} is {Log}, has listed {Listed}";
}
