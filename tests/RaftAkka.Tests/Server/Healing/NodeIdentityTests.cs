using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>How a node starts its next server after damage or a repair.</summary>
public sealed class NodeIdentityTests
{
    private static readonly RaftNodeSettings Settings = new ServerFixture().Server.Settings;
    private static readonly FoundDamage Damage = new(DamageKind.InvalidBytes, "byte 7 is damaged.");
    private static readonly RestartAs Repair = new(new ServerId("sam.gen2"), new DiskId(12));

    private readonly NodeIdentity _node = NodeWith(Settings);

    [Fact]
    public void Damage_is_proven_when_the_next_start_finds_it_again()
    {
        Assert.True(_node.TryHeal(Damage));
        Assert.Null(NextStart().Damage);

        Assert.True(_node.TryHeal(Damage));
        Assert.Equal(Damage, NextStart().Damage);
    }

    [Fact]
    public void Damage_at_another_place_proves_nothing()
    {
        _node.TryHeal(Damage);
        _node.TryHeal(Damage with { Offset = 9 });

        Assert.False(_node.Damage.IsProven);
    }

    [Fact]
    public void A_start_that_reads_the_log_ends_the_suspicion()
    {
        _node.TryHeal(Damage);
        _node.OnReady();
        _node.TryHeal(Damage);

        Assert.False(_node.Damage.IsProven);
    }

    [Fact]
    public void Healing_needs_the_setting_a_peer_and_discovery()
    {
        var alone = Settings with { Members = [new MemberAddress(ServerStory.Sam, "sam:4053")] };
        var withoutDiscovery = new NodeIdentity(Settings, discover: null, book: null, ServerRules.Default);

        Assert.False(NodeWith(Settings with { Heals = false }).TryHeal(Damage));
        Assert.False(NodeWith(alone).TryHeal(Damage));
        Assert.False(withoutDiscovery.TryHeal(Damage));
        Assert.Null(withoutDiscovery.NextStart(TimeSpan.Zero).Discover);
    }

    [Fact]
    public void Only_a_failure_that_shows_damage_is_healed()
    {
        var failure = new UnusableLogException("The node stops.") { Damage = Damage };

        Assert.False(_node.TryHeal(new IOException("The disk is busy.")));
        Assert.True(_node.TryHeal(failure));
        Assert.False(NodeWith(Settings with { Heals = false }).TryHeal(failure));
    }

    [Fact]
    public void The_log_may_have_a_later_generation_until_the_id_is_known()
    {
        var accepts = NextStart().AcceptsId!;
        Assert.True(accepts(Repair.Id));
        Assert.False(accepts(ServerFixture.Ann));

        _node.Change(Repair, TimeSpan.Zero);

        Assert.Null(NextStart().AcceptsId);
    }

    [Fact]
    public void A_repair_changes_the_id_but_neither_the_address_nor_the_name()
    {
        _node.Change(Repair, TimeSpan.Zero);

        Assert.Equal(Repair.Id, _node.Settings.Server);
        Assert.Equal("sam:4053", _node.Settings.OwnAddress);
        Assert.Equal(ServerStory.Sam, _node.NameOf(Repair.Id));
    }

    [Fact]
    public void Only_the_first_start_after_a_repair_makes_a_new_log()
    {
        _node.Change(Repair, TimeSpan.Zero);

        Assert.Equal(Repair.NewDisk, NextStart().NewDisk);
        Assert.Null(NextStart().NewDisk);
    }

    [Theory]
    [InlineData(19, 20, 0), InlineData(20, 20, 30), InlineData(20, 62, 0)]
    public void Twenty_repairs_within_an_hour_bring_a_rest_of_ten_minutes(int repairs, int now, int until)
    {
        for (var minute = 1; minute <= repairs; minute++) _node.Change(Repair, TimeSpan.FromMinutes(minute));

        Assert.Equal(TimeSpan.FromMinutes(until), NextStart(minute: now).RejoinsAfter);
    }

    [Fact]
    public void A_node_that_has_run_for_days_without_a_repair_starts_at_once_and_still_counts_repairs()
    {
        Assert.Equal(TimeSpan.Zero, NextStart(minute: 10_000).RejoinsAfter);

        for (var repair = 0; repair < 20; repair++) _node.Change(Repair, TimeSpan.FromMinutes(10_000));

        Assert.Equal(TimeSpan.FromMinutes(10_010), NextStart(minute: 10_000).RejoinsAfter);
    }

    [Fact]
    public void A_restart_on_the_same_disk_is_no_repair()
    {
        for (var start = 0; start < 20; start++) _node.Change(Repair with { NewDisk = null }, TimeSpan.Zero);

        Assert.Equal(TimeSpan.Zero, NextStart().RejoinsAfter);
    }

    [Fact]
    public void A_server_that_runs_beside_its_closed_log_keeps_the_proof_of_the_damage()
    {
        _node.TryHeal(Damage);
        _node.TryHeal(Damage);

        _node.OnReady();

        Assert.Equal((Damage.Facts, true), _node.Damage);
    }

    [Fact]
    public void A_derived_id_yields_to_any_id_in_the_log_and_keeps_its_name()
    {
        var node = NodeWith(Settings with { HasDerivedId = true });
        Assert.True(node.NextStart(TimeSpan.Zero).AcceptsId!(new ServerId("cid")));

        node.Change(new RestartAs(new ServerId("cid"), NewDisk: null), TimeSpan.Zero);

        Assert.Equal(ServerStory.Sam, node.NameOf(new ServerId("cid")));
        Assert.Equal(ServerFixture.Ann, node.NameOf(new ServerId("ann.gen2")));
    }

    [Theory, InlineData("sam:4053", true), InlineData("original:4053", false)]
    public async Task Remembered_addresses_are_asked_unless_they_came_with_a_copy(string own, bool areAsked)
    {
        using var folder = new TempFolder();
        var book = new AddressBook(folder["data"], configured: []);
        book.Write([new MemberAddress(ServerStory.Sam, own), new MemberAddress(new("cid"), "cid:4053")]);
        book.Flush();
        var node = new NodeIdentity(
            Settings, () => Task.FromResult<IReadOnlyList<string>>([]), book, ServerRules.Default);

        var found = await node.NextStart(TimeSpan.Zero).Discover!();

        Assert.Equal(areAsked, found.Contains("cid:4053"));
    }

    private static NodeIdentity NodeWith(RaftNodeSettings settings) =>
        new(settings, () => Task.FromResult<IReadOnlyList<string>>([]), book: null, ServerRules.Default);

    private ServerStart NextStart(int minute = 0) => _node.NextStart(TimeSpan.FromMinutes(minute));
}
