namespace RaftAkka.Cluster.Tests.Formation;

public sealed class LinkEvictionTests
{
    private readonly FormationWorld _world = new();
    private readonly ModelNode _older;
    private readonly ModelNode _younger;
    private readonly ModelNode _third;

    public LinkEvictionTests()
    {
        _older = Join();
        _younger = Join();
        _third = Join();
        _older.Silent.Add(_younger.Name);
        _younger.Silent.Add(_older.Name);
    }

    [Fact]
    public void A_lasting_cut_ends_only_the_younger_end()
    {
        _world.Run(13);
        Assert.Equal(_world.Nodes, _world.Writers);

        _world.Run(1);
        Assert.Equal([_older, _third], _world.Writers);
    }

    [Fact]
    public void A_cut_counts_if_only_the_evicted_end_notices_it()
    {
        _older.HostsServer = false;
        _younger.Silent.Clear();

        _world.Run(14);

        Assert.Equal([_younger, _third], _world.Writers);
    }

    [Fact]
    public void An_end_that_is_stopping_goes_in_place_of_its_peer()
    {
        _world.Run(10);
        _older.IsStopping = true;

        _world.Run(4);

        Assert.Equal([_younger, _third], _world.Writers);
        Assert.Empty(StartWithoutLinkTo(_younger).Seeds);
    }

    [Fact]
    public void Two_short_cuts_do_not_add_up()
    {
        _world.Run(10);
        _older.Silent.Clear();
        _younger.Silent.Clear();
        _world.Run(1);

        _older.Silent.Add(_younger.Name);
        _world.Run(10);

        Assert.Equal(_world.Nodes, _world.Writers);
    }

    [Fact]
    public void An_outage_of_the_store_does_not_postpone_the_eviction()
    {
        _world.HasMajority = false;
        _world.Run(7);

        _world.HasMajority = true;
        _world.Run(7);

        Assert.Equal([_older, _third], _world.Writers);
    }

    [Fact]
    public void An_end_that_has_lost_the_store_does_not_take_the_other_with_it()
    {
        _world.Run(12);
        _older.IsCutOff = true;

        _world.Run(12);

        Assert.Equal([_younger, _third], _world.Writers);
    }

    [Fact]
    public void A_member_without_reports_leaves_the_cut_to_the_resolver()
    {
        _world.Start(reportsLinks: false);

        _world.Run(15);

        Assert.Equal(_world.Nodes, _world.Writers);
    }

    [Fact]
    public void A_report_that_changes_after_the_read_prevents_the_eviction()
    {
        _world.Run(13);
        _world.Pass(1);
        _third.Silent.Add(_older.Name);

        AfterNextRead(_third.Step);
        _world.Settle();

        Assert.Equal(_world.Nodes, _world.Writers);
    }

    [Fact]
    public void A_member_that_enters_after_the_read_prevents_the_eviction()
    {
        _world.Run(13);
        _world.Pass(1);
        _world.Start(reportsLinks: false);

        AfterNextRead(_world.Settle);
        _world.Settle();

        Assert.Equal(_world.Nodes, _world.Writers);
    }

    [Fact]
    public void A_restarted_end_names_its_peer_and_stays_out_until_that_answers()
    {
        _world.Run(14);

        var restarted = StartWithoutLinkTo(_older);
        Assert.Empty(restarted.Seeds);
        Assert.Contains($"no answer from {_older.Name}", restarted.Membership.Obstacle);

        restarted.Silent.Clear();
        _world.Settle();
        Assert.Equal([_older, _third, restarted], _world.Writers);
    }

    [Fact]
    public void A_restarted_end_joins_once_its_peer_is_gone_and_keeps_that_out_in_turn()
    {
        _world.Run(14);
        var restarted = StartWithoutLinkTo(_older);

        _older.IsCutOff = true;
        _world.Run(12);

        Assert.Equal([_third, restarted], _world.Writers);
        Assert.Empty(StartWithoutLinkTo(restarted).Seeds);
    }

    [Fact]
    public void An_end_whose_lease_has_expired_stays_out_too()
    {
        _older.IsCutOff = true;
        _world.Run(12);

        Assert.Empty(StartWithoutLinkTo(_younger).Seeds);
    }

    [Fact]
    public void Another_start_asks_only_the_survivor_and_only_once()
    {
        Assert.Empty(_third.Probed);
        _world.Run(14);

        var other = Join();

        Assert.Contains(other, _world.Writers);
        Assert.Equal([_older.Name], other.Probed);
    }

    [Fact]
    public void A_node_on_a_copied_store_does_not_dial_the_survivor()
    {
        _world.Run(14);
        _world.Nodes.ForEach(node => node.IsCutOff = true);
        var rehearsal = _world.Start();

        _world.Run(12);

        Assert.Empty(rehearsal.Probed);
        Assert.Equal([rehearsal], _world.Writers);
    }

    private ModelNode Join()
    {
        var node = _world.Start();
        _world.Settle();
        return node;
    }

    private ModelNode StartWithoutLinkTo(ModelNode peer)
    {
        var node = _world.Start();
        node.Silent.Add(peer.Name);
        _world.Settle();
        return node;
    }

    // The oldest node steps first, and its first call is the read.
    private void AfterNextRead(Action action)
    {
        var moments = 0;
        _world.Meanwhile = () =>
        {
            if (++moments == 2) action();
        };
    }
}
