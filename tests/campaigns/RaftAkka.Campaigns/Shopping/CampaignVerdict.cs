using Akka.Persistence.Query;
using Shop;

namespace RaftAkka.Campaigns.Shopping;

/// <summary>An event that a node stores whenever Akka says that it is up, without any lease.</summary>
/// <param name="Node">The node's address and uid.</param>
/// <param name="Members">The members of its Akka cluster that are not down.</param>
/// <param name="Began">The machine's monotonic clock before the write, in milliseconds.</param>
internal sealed record Beat(string Node, string[] Members, long Began);

/// <summary>Judges the journal at the end of a campaign.</summary>
internal sealed class CampaignVerdict(IReadOnlyList<EventEnvelope> events)
{
    // A node that the resolver has downed learns it from the store within a second, on an idle machine.
    private const long DowningGraceMilliseconds = 5000;

    private readonly ILookup<string, object> _orders = events.Where(stored => stored.Event is not Beat)
        .ToLookup(stored => stored.PersistenceId, stored => stored.Event);

    private readonly Beat[] _beats =
        [.. events.Select(stored => stored.Event).OfType<Beat>().OrderBy(beat => beat.Began)];

    public int OpenOrders => _orders.Count(order => order.Count() == 1);

    public long Revenue =>
        events.Select(stored => stored.Event).OfType<Paid>().Sum(paid => (long)paid.Amount);

    public override string ToString() =>
        $"{_orders.Count} orders, {_orders.Count(order => order.Last() is Paid)} paid, "
        + $"{_orders.Count(order => order.Last() is Expired)} expired, revenue {Revenue}, "
        + $"{_beats.Length} writes without a lease by {Clusters().Count} Akka clusters";

    /// <param name="acknowledged">The customers' answers: a persistence id, a space and a status.</param>
    /// <param name="projected">The projection's total.</param>
    public IEnumerable<string> Violations(IEnumerable<string> acknowledged, decimal projected)
    {
        if (Revenue == 0 || _beats.Length == 0) yield return "The cluster has done no work.";
        if (projected != Revenue) yield return $"The projection has {projected}, and the events {Revenue}.";
        foreach (var order in _orders.Where(order => order.ToArray() is not [Placed, Paid or Expired]))
            yield return $"{order.Key} has the events {string.Join(", ", order)}.";
        foreach (var answer in acknowledged.Select(line => line.Split(' ')))
            if (!_orders[answer[0]].Any(
                    stored => stored.GetType().Name.Equals(answer[1], StringComparison.OrdinalIgnoreCase)))
                yield return $"{answer[0]} was acknowledged as {answer[1]}, and has no such event.";

        var spans = Clusters().Select(nodes => _beats.Where(beat => nodes.Contains(beat.Node)).ToList())
            .OrderBy(beats => beats[0].Began).ToList();
        foreach (var (earlier, later) in spans.Zip(spans.Skip(1)))
            if (earlier[^1].Began >= later[0].Began)
                yield return $"{earlier[^1].Node} wrote after another cluster had begun, on {later[0].Node}.";
        foreach (var split in Splits()) yield return split;
    }

    // Nodes that have seen each other, directly or through others, are one cluster.
    private List<HashSet<string>> Clusters()
    {
        var clusters = new List<HashSet<string>>();
        foreach (var beat in _beats)
        {
            HashSet<string> nodes = [beat.Node, .. beat.Members];
            var same = clusters.FindAll(nodes.Overlaps);
            clusters.RemoveAll(same.Contains);
            clusters.Add([.. nodes, .. same.SelectMany(others => others)]);
        }

        return clusters;
    }

    // One cluster becomes two if a node keeps writing after another has removed it, and that one does, too.
    private IEnumerable<string> Splits()
    {
        var byNode = _beats.GroupBy(beat => beat.Node).ToDictionary(own => own.Key, own => own.ToList());
        return
            from node in byNode
            from other in node.Value.SelectMany(beat => beat.Members).Distinct().Where(byNode.ContainsKey)
            let without = node.Value.SkipWhile(beat => !beat.Members.Contains(other))
                .FirstOrDefault(beat => !beat.Members.Contains(other))
            where without is not null
                && Math.Min(byNode[other][^1].Began, node.Value[^1].Began) - without.Began
                    > DowningGraceMilliseconds
            select $"{node.Key} has removed {other}, and both kept writing.";
    }
}
