using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns.Links;

/// <summary>A fault between two chosen copies, as rules of their firewalls.</summary>
internal sealed record LinkCut(LinkFault Fault, int Sender, int Receiver, int Third)
{
    private const int RaftPort = 4051;

    /// <summary>Consecutive numbers take the pairs of servers in turn.</summary>
    public static LinkCut Choose(LinkFault fault, int number) => new(
        fault,
        Sender: fault.IsFromClient ? LinkFault.Client : number % DeploySetup.Servers,
        Receiver: (number + 1) % DeploySetup.Servers,
        Third: (number + 2) % DeploySetup.Servers);

    public int CopyAt(LinkEnd end) =>
        end switch { LinkEnd.Sender => Sender, LinkEnd.Receiver => Receiver, _ => Third };

    public int PeerOf(int end) => end == Sender ? Receiver : Sender;

    public void Begin(NodeNetwork network)
    {
        Block(network, Sender, Receiver);
        if (Fault.Damage is LinkDamage.DialsRefused or LinkDamage.DialsDropped)
        {
            network.FilterInput(Receiver, Sender, OfOpen(network, Sender, Receiver, NodeNetwork.Rejection));
            network.FilterInput(Sender, Receiver, OfOpen(network, Receiver, Sender, NodeNetwork.Rejection));
        }

        if (!Fault.IsOneWay) Block(network, Receiver, Sender);
    }

    public void End(NodeNetwork network)
    {
        network.Reconnect(Sender);
        network.Reconnect(Receiver);
    }

    public override string ToString() =>
        $"{Fault}; copies {Sender} and {Receiver}; {CopyAt(Fault.StoreLeader)} leads the store, and "
        + $"{CopyAt(Fault.JournalLeader)} the journal";

    private void Block(NodeNetwork network, int from, int to)
    {
        var ports = Fault.SparesRaft ? NodeNetwork.AkkasPorts : "";
        string[] rules = Fault.Damage switch
        {
            LinkDamage.Dropped => [$"{ports} -j DROP"],
            LinkDamage.Reset => [$"{ports} {NodeNetwork.Rejection}"],
            LinkDamage.DialsRefused => [$"{ports} --syn -j REJECT --reject-with tcp-reset"],
            LinkDamage.DialsDropped => [$"{ports} --syn -j DROP"],
            _ => OfOpen(network, from, to, "-j DROP"),
        };
        if (rules is []) throw new InvalidOperationException($"Copies {from} and {to} have no connection.");

        network.FilterInput(to, from, rules);
    }

    // A rule for each open connection.
    private string[] OfOpen(NodeNetwork network, int from, int to, string action) =>
    [
        .. network.ConnectionsOf(to, from)
            .Where(open => !Fault.SparesRaft || (open.Own != RaftPort && open.Peers != RaftPort))
            .Select(open => $"--dport {open.Own} --sport {open.Peers} {action}"),
    ];
}
