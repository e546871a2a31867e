using static RaftAkka.Campaigns.Links.LinkDamage;
using static RaftAkka.Campaigns.Links.LinkEnd;

namespace RaftAkka.Campaigns.Links;

/// <summary>
/// A silent link drops the packets of its open connections, and lets new ones pass. The last two reset the
/// open connections, and then fail only the sender's dials.
/// </summary>
internal enum LinkDamage { Silent, Dropped, Reset, DialsRefused, DialsDropped }

/// <summary>A fault in one direction affects the packets from the sender to the receiver.</summary>
internal enum LinkEnd { Sender, Receiver, Third }

/// <summary>Which end of a lasting cut becomes the store's leader, after one has restarted.</summary>
internal enum StoreElection { None, SparedWins, RestartedWins }

/// <summary>A fault of the link between two copies, and who leads the two groups when it begins.</summary>
internal sealed record LinkFault(LinkDamage Damage, LinkEnd StoreLeader, LinkEnd JournalLeader)
{
    /// <summary>The copy without a server. It runs only from its first fault on.</summary>
    public const int Client = 3;

    public static IReadOnlyList<LinkFault> All { get; } =
    [
        .. Variants(Silent, lasts: false, (Sender, Receiver), (Receiver, Third)),
        .. Variants(Dropped, lasts: false, (Receiver, Sender), (Third, Receiver)),
        .. Variants(Reset, lasts: false, (Sender, Sender), (Third, Third)),
        .. Variants(Silent, lasts: true, (Sender, Receiver), (Receiver, Sender)),
        .. Variants(Dropped, lasts: true, (Third, Third), (Sender, Receiver)),
        .. Variants(Reset, lasts: true, (Third, Sender), (Receiver, Third)),
        new(Dropped, Third, Receiver) { Lasts = true, Election = StoreElection.SparedWins },
        new(Dropped, Third, Third) { Lasts = true, Election = StoreElection.RestartedWins },
        new(Reset, Receiver, Third) { IsFromClient = true },
        new(Silent, Receiver, Receiver) { IsFromClient = true, Lasts = true },
        new(Dropped, Third, Receiver) { IsFromClient = true, Lasts = true },
        new(Reset, Receiver, Third) { IsFromClient = true, Lasts = true, SparesRaft = true },
        new(DialsRefused, Third, Third) { IsOneWay = true, SparesRaft = true },
        new(DialsRefused, Receiver, Sender) { IsOneWay = true },
        new(DialsDropped, Sender, Receiver) { IsOneWay = true, SparesRaft = true },
        new(DialsRefused, Third, Receiver) { IsOneWay = true, IsFromClient = true },
    ];

    public bool Lasts { get; private init; }

    public bool IsOneWay { get; private init; }

    public bool SparesRaft { get; private init; }

    public bool IsFromClient { get; private init; }

    public StoreElection Election { get; private init; }

    /// <summary>The number of processes that may end. A leader behind the cut ends the spared one.</summary>
    public int ExitsMax => !Lasts || Damage == Silent ? 0 : Election == StoreElection.RestartedWins ? 2 : 1;

    public string Kind =>
        $"{Damage}, {(Lasts ? "lasting" : "short")}{(Election == StoreElection.None ? "" : $", {Election}")}";

    public override string ToString() =>
        $"{Kind}, {(IsOneWay ? "one way" : "both ways")}, {(SparesRaft ? "Akka's ports" : "all ports")}";

    // The leaders matter most where Raft's port is cut, too.
    private static LinkFault[] Variants(
        LinkDamage damage, bool lasts, (LinkEnd Store, LinkEnd Journal) bothWays,
        (LinkEnd Store, LinkEnd Journal) oneWay) =>
    [
        new(damage, bothWays.Store, bothWays.Journal) { Lasts = lasts },
        new(damage, oneWay.Store, oneWay.Journal) { Lasts = lasts, IsOneWay = true },
        new(damage, Sender, Receiver) { Lasts = lasts, SparesRaft = true },
        new(damage, Third, Third) { Lasts = lasts, SparesRaft = true, IsOneWay = true },
    ];
}
