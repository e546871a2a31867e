using RaftAkka.Compatibility;
using RaftAkka.Hosting.Tests.ReleasedData.Entities;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>
/// What a release stored opens whole. The releases themselves wrote <c>tests/compatibility/data</c>, so if a
/// test fails, correct the product and not the fixture.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ReleasedDataTests
{
    public static TheoryData<string, string> Fixtures =>
        FixturesWhere(name => !EntityScenarios.NeedsAggregates(name));

    // Only a server opens the state of a machine on disk.
    public static TheoryData<string, string> FixturesInMemory =>
        FixturesWhere(name => !name.StartsWith("journal", StringComparison.Ordinal));

    [Fact]
    public void Each_release_has_its_fixtures()
    {
        HashSet<string> releases =
        [
            "aed9852", "70fefb1", "0fb5db39", "d949f0fb", "460a43d6", "16e8e4ab", "1783075d", "4fad736b",
            "513d23fc",
        ];

        Assert.Superset(releases, Fixture.Releases.ToHashSet());
        Assert.All(Fixture.Releases, release => Assert.Superset(
            Scenario.OfEveryRelease.Select(scenario => scenario.Name).ToHashSet(),
            Fixture.Of(release).ToHashSet()));
    }

    [Fact]
    public void A_control_file_has_the_term_and_the_vote_of_its_log()
    {
        using var fixture = new Fixture("d949f0fb", "log");
        var directory = Path.Combine(fixture.Root, "n1");
        var ofLog = DataDirectory.Inspect(directory).HardState;
        using var disk = FileDisk.At(directory);
        using var control = new ControlFile(disk);

        control.Open();

        Assert.False(control.WasDamaged);
        Assert.Equal(ofLog, control.State.HardState);
    }

    [Theory, MemberData(nameof(FixturesInMemory))]
    public void A_data_directory_replays_to_the_state_in_the_releases_own_backup(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var expected = ReplicatedState.OfBackup(fixture.Backup, fixture.Scenario.Machine());

        Assert.NotEmpty(fixture.Servers);
        foreach (var directory in fixture.Servers.Select(server => Path.Combine(fixture.Root, server)))
        {
            Assert.Equal(DataVerdict.Valid, DataDirectory.Inspect(directory).Verdict);
            var machine = fixture.Scenario.Machine();
            var replayed = ReplicatedState.OfDirectory(directory, machine);

            Assert.Equal(expected.Last, replayed.Last);
            Assert.Equal(expected.Members, replayed.Members);
            Assert.Equal(expected.Sessions, replayed.Sessions);
            Assert.Equal(expected.Digest, replayed.Digest);

            // A snapshot of the store adds its history, which aed9852 did not keep.
            if (machine is KeyValueMachine && release != "aed9852")
                Assert.Equal(expected.Snapshot, replayed.Snapshot);
        }
    }

    [Theory, MemberData(nameof(Fixtures))]
    public async Task Servers_on_old_directories_answer_what_the_release_answered(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var cluster = fixture.Start("released", fixture.Servers);

        var view = await fixture.Scenario.Read(cluster);
        await view.AddMembersAsync(cluster.Client);

        fixture.AssertTold(view);
    }

    [Theory]
    [InlineData("aed9852", "sessions"), InlineData("d949f0fb", "journal-gaps")]
    public async Task An_old_backup_restores_into_a_new_cluster(string release, string name)
    {
        using var fixture = new Fixture(release, name);

        Restoration.Run(fixture.Backup, Path.Combine(fixture.Root, "r1"), new("restored"), new("r1"));

        await fixture.AssertSurvivedLossAsync("restored", "r1");
    }

    [Theory, InlineData("d949f0fb"), InlineData("513d23fc")]
    public async Task An_old_backup_of_a_journal_starts_paused_under_a_new_name(string release)
    {
        using var fixture = new Fixture(release, "journal-gaps");

        Restoration.Run(fixture.Backup, Path.Combine(fixture.Root, "r1"), new("restored"), new("r1"));

        await using var cluster = fixture.Start("restored", "r1");
        var messages = new MessageClient(() => new JournalClient(cluster.Client));
        Assert.True((await messages.GetStatusAsync()).IsAllPaused);
    }

    [Theory, InlineData("460a43d6"), InlineData("16e8e4ab")]
    [InlineData("1783075d"), InlineData("4fad736b"), InlineData("513d23fc")]
    public async Task An_old_view_is_built_again_with_the_same_rows(string release)
    {
        using var fixture = new Fixture(release, "journal-views");
        var file = Assert.Single(FilesOfViews(fixture));
        await using var cluster = fixture.Start("released", fixture.Servers);

        var view = await fixture.Scenario.Read(cluster);

        // Those releases had an earlier major version of EF Core. Each build has its own name.
        Assert.Contains(FilesOfViews(fixture), other => other != file);
        Assert.Equal(fixture.Told[Library.Rows], view[Library.Rows]);
    }

    private static string[] FilesOfViews(Fixture fixture) =>
        Directory.GetFiles(fixture.Views, "*.db", SearchOption.AllDirectories);

    private static TheoryData<string, string> FixturesWhere(Func<string, bool> includes)
    {
        var fixtures = new TheoryData<string, string>();
        foreach (var release in Fixture.Releases)
        {
            foreach (var name in Fixture.Of(release).Where(includes)) fixtures.Add(release, name);
        }

        return fixtures;
    }
}
