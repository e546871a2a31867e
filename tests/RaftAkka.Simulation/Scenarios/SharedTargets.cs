using RaftAkka.Backups;
using RaftAkka.Simulation.Workloads;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A second cluster starts with the backup target of the first.</summary>
public sealed class SharedTargets
{
    private static readonly FoundingId Restored = BackupStory.Founding.Successor(random: 2);

    private readonly BackupStory _original = new BackupStory().Started().IsBackedUp();

    [Fact]
    public void A_restored_cluster_succeeds_the_lost_one()
    {
        var restored = new BackupStory(_original.Target, Restored).After(_original).Started();

        restored.RunFor(seconds: 3);

        Assert.Equal(Restored, restored.Catalogue.PlansForLatest()[0].Full.History.Founding);
        Assert.Equal(2, restored.Catalogue.Ranges.Count());
        Assert.Empty(restored.LeadersProblems);
    }

    [Fact]
    public void Another_cluster_changes_nothing_and_its_stop_awaits_no_backup()
    {
        var other = new BackupStory(_original.Target, new FoundingId(0x8_0000_0001));

        ChangesNothing(other, "is another cluster's");
        StopsAtOnce(other);
    }

    [Fact]
    public void A_rehearsal_at_other_addresses_changes_nothing_even_while_the_original_is_down()
    {
        // Every world begins with the same addresses, so the original gets others.
        var target = _original.Target;
        foreach (var name in _original.Catalogue.Head!.Objects.OfType<PieceName>())
            target[name.Path] =
                (LogPiece.Decode(name, target[name.Path]) with { Addresses = ["p:1"] }).Encode();

        var rehearsal = new BackupStory(target, Restored);

        ChangesNothing(rehearsal, "the servers at p:1");
        StopsAtOnce(rehearsal);
    }

    [Fact]
    public void A_copy_at_other_addresses_changes_nothing()
    {
        var cluster = new BackupStory(settings: node => node with { PrefersMembersAddresses = true });
        Story.Kills(cluster.Started().IsBackedUp().World.Servers, "to be copied");
        cluster.MoveTo("copy-");

        ChangesNothing(cluster, "at another address than in its log, so it may be a clone");
    }

    [Fact]
    public void A_rehearsal_at_the_same_addresses_changes_nothing_not_even_after_the_original_is_lost()
    {
        var rehearsal = new BackupStory(_original.Target, Restored).After(_original);
        var changed = rehearsal.WatchChanges();

        rehearsal.Started().RunBeside(_original, seconds: 4);
        Assert.Empty(_original.IsBackedUp().LeadersProblems);
        rehearsal.RunFor(seconds: 10);

        Assert.Empty(changed);
        Assert.Contains("Another cluster kept writing", rehearsal.LeadersProblems, StringComparison.Ordinal);
    }

    [Theory, InlineData(0), InlineData(10)]
    public void Old_volumes_never_become_the_latest_backup_even_after_they_have_compacted_their_log(
        int writes)
    {
        var (old, latest) = (new BackupStory(_original.Target), _original.Catalogue.PlansForLatest()[0]);
        old.Target.Fails = (_, _) => true;
        old.After(_original).World.StartServers();
        old.Story.Puts("bob", "b", writes);
        old.Target.Fails = (_, _) => false;
        old.RunFor(seconds: 4);
        Assert.Contains("may run on old volumes", old.LeadersProblems, StringComparison.Ordinal);

        old.Story.Puts("bob", "b", times: 200);
        old.Story.LosesAllPower("and forgets what it has seen");
        old.World.StartServers();
        old.RunFor(seconds: 6);

        Assert.Contains("may run on old volumes", old.LeadersProblems, StringComparison.Ordinal);
        Assert.Equal(latest.Pieces, old.Catalogue.PlansForLatest()[0].Pieces);
    }

    [Fact]
    public void A_cluster_that_began_on_an_unmounted_share_changes_nothing_when_the_share_returns()
    {
        var empty = new BackupStory(founding: new FoundingId(0x8_0000_0001)).Started().IsBackedUp();

        foreach (var name in empty.Target.Names) empty.Target.Delete(name, default);
        foreach (var name in _original.Target.Names) empty.Target[name] = _original.Target[name];

        empty.Story.Puts("bob", "b", times: 8, pause: Story.Second);
        Assert.Equal(_original.Target.Names, empty.Target.Names);
        Assert.Contains("is another cluster's", empty.LeadersProblems, StringComparison.Ordinal);
    }

    [Fact]
    public void An_original_that_returns_never_supersedes_its_successor_even_while_that_is_down()
    {
        new BackupStory(_original.Target, Restored).After(_original).Started().RunFor(seconds: 3);
        _original.RunFor(seconds: 7);   // Its next listing shows the successor.

        ChangesNothing(_original, "A restored cluster has succeeded this one");
        Assert.Equal(Restored, _original.Catalogue.Head!.Id.Founding);
    }

    [Fact]
    public void An_original_stays_superseded_after_its_own_backups_have_expired()
    {
        var own = _original.Target.Names;
        new BackupStory(_original.Target, Restored).After(_original).Started().RunFor(seconds: 3);
        foreach (var name in own) _original.Target.Delete(name, default);

        ChangesNothing(_original, "A restored cluster has succeeded this one");
    }

    [Fact]
    public void A_copy_of_an_idle_cluster_at_the_same_addresses_changes_nothing()
    {
        // The same seed writes the same log.
        var copy = new BackupStory();
        Story.Kills(copy.Started().IsBackedUp().World.Servers, "as a copy");
        foreach (var server in copy.World.Servers) copy.OwnTargets[server.Name] = _original.Target;
        var changed = copy.WatchChanges(_original.Target);

        copy.World.StartServers();
        copy.RunBeside(_original, seconds: 8);

        Assert.Empty(changed);
        Assert.Contains("Another cluster kept writing", copy.LeadersProblems, StringComparison.Ordinal);
        Assert.Empty(_original.IsBackedUp().LeadersProblems);
    }

    private void ChangesNothing(BackupStory second, string why)
    {
        var changed = second.WatchChanges();

        second.After(_original).World.StartServers();
        second.RunFor(seconds: 10);

        Assert.Empty(changed);
        Assert.Contains(why, second.LeadersProblems, StringComparison.Ordinal);
    }

    private static void StopsAtOnce(BackupStory second)
    {
        var servers = second.World.Servers;
        foreach (var server in servers) server.StopsInOrder();
        second.Story.RunUntil(() => !servers.Any(server => server.IsUp), "the servers stop", Story.Second);
    }
}
