using RaftAkka.Backups;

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
    public void Another_cluster_changes_nothing() => ChangesNothing(
        new BackupStory(_original.Target, new FoundingId(0x8_0000_0001)), "is another cluster's");

    [Fact]
    public void A_rehearsal_at_other_addresses_changes_nothing_even_while_the_original_is_down()
    {
        // Every world begins with the same addresses, so the original gets others.
        var target = _original.Target;
        foreach (var name in _original.Catalogue.Head!.Objects.OfType<PieceName>())
            target[name.Path] =
                (LogPiece.Decode(name, target[name.Path]) with { Addresses = ["p:1"] }).Encode();

        ChangesNothing(new BackupStory(target, Restored), "the servers at p:1");
    }

    [Fact]
    public void A_copy_at_other_addresses_changes_nothing()
    {
        var cluster = new BackupStory(settings: node => node with { PrefersMembersAddresses = true });
        Story.Kills(cluster.Started().IsBackedUp().World.Servers, "to be copied");
        cluster.MoveTo("copy-");

        ChangesNothing(cluster, "at another address than in its log, so it may be a copy");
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

    [Fact]
    public void A_cluster_that_has_lost_writes_and_repeats_their_terms_begins_a_new_history()
    {
        var recovered = new BackupStory(_original.Target).After(_original);
        recovered.Target.Fails = (_, _) => true;
        recovered.World.StartServers();
        recovered.Story.Puts("bob", "b", times: 10);
        recovered.Target.Fails = (_, _) => false;

        recovered.RunFor(seconds: 4);

        Assert.Equal(2, recovered.Catalogue.PlansForLatest()[0].Full.History.Number);
    }

    [Fact]
    public void An_original_that_returns_leaves_the_target_to_its_living_successor()
    {
        var restored = new BackupStory(_original.Target, Restored).After(_original).Started();
        restored.RunFor(seconds: 3);

        _original.RunBeside(restored, seconds: 10);
        var changed = _original.WatchChanges();
        _original.RunBeside(restored, seconds: 3);

        Assert.Empty(changed);
        Assert.Equal(Restored, restored.Catalogue.PlansForLatest()[0].Full.History.Founding);
    }

    private void ChangesNothing(BackupStory second, string why)
    {
        var changed = second.WatchChanges();

        second.After(_original).World.StartServers();
        second.RunFor(seconds: 10);

        Assert.Empty(changed);
        Assert.Contains(why, second.LeadersProblems, StringComparison.Ordinal);
    }
}
