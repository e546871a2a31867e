using RaftAkka.Cluster.Aggregates.Deciding;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class NoticeBacklogTests
{
    private const int Shared = NoticeBacklog.SharedPermits;

    private readonly NoticeBacklog _backlog = new();
    private readonly List<(string Sender, IDisposable Permit)> _woken = [];

    [Fact]
    public void Senders_share_the_permits_round_robin_and_each_gets_its_first_at_once()
    {
        Add("ann", count: 2 * Shared);
        Add("bob", count: 3);
        Assert.Equal(Shared + 1, _woken.Count);

        _woken[..6].ForEach(one => one.Permit.Dispose());

        Assert.Equal(["bob", "ann", "bob", "ann", "bob", "ann"], _woken[Shared..].Select(one => one.Sender));
    }

    [Fact]
    public void A_permit_that_is_disposed_twice_wakes_one_aggregate()
    {
        Add("ann", count: 2 * Shared);

        _woken[0].Permit.Dispose();
        _woken[0].Permit.Dispose();

        Assert.Equal(Shared + 1, _woken.Count);
    }

    [Fact]
    public void Many_senders_wake_a_limited_number_of_aggregates()
    {
        for (var sender = 0; sender < NoticeBacklog.PermitsMax; sender++) Add($"{sender}", count: 1);
        Add("0", count: 1);
        Add("ann", count: 1);
        Assert.Equal(NoticeBacklog.PermitsMax, _woken.Count);

        _woken[0].Permit.Dispose();

        Assert.Equal("ann", Assert.Single(_woken[NoticeBacklog.PermitsMax..]).Sender);
    }

    [Fact]
    public void A_full_backlog_drops_only_the_notices_that_would_wait()
    {
        Assert.Equal(Shared + NoticeBacklog.WaitingMax, Add("ann", count: 2 * NoticeBacklog.WaitingMax));
        Assert.Equal(1, Add("bob", count: 2));

        _woken[..2].ForEach(one => one.Permit.Dispose());

        Assert.Equal(1, Add("ann", count: 2));
    }

    /// <returns>The number of notices that are not dropped.</returns>
    private int Add(string sender, int count) => Enumerable.Range(0, count).Count(id => _backlog.TryAdd(
        new(sender, NeedsLoad: true), $"{id}", (_, prefix, permit) => _woken.Add((prefix, permit))));
}
