using RaftAkka.Testing;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>A lone server, which has only its live state to mend its files from.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ScrubTests : DamagedFiles
{
    [Theory]
    [InlineData(100)]   // The header.
    [InlineData(5000)]
    public async Task A_damaged_active_segment_is_dropped(int at)
    {
        await BeginAsync(servers: 1);
        var segment = Newest(1, "", "*.seg");
        await Client.ExecuteAsync(new byte[] { 99 }, Patience.Limit);

        Flip(segment, at);

        await Within.Eventually("the segment is gone", () => !File.Exists(segment));
        await IsSoundAsync(1);
        await RestartAsync(1);
        await IsSoundAsync(1);
    }

    [Theory]
    [InlineData("snapshot")]
    [InlineData("manifest")]
    [Needs(Need.LongRun)]
    public async Task A_damaged_snapshot_or_checkpoint_is_replaced(string kind)
    {
        await BeginAsync(servers: 1);
        var snapshot = Newest(1, "snapshots", "*.raft");
        var manifest = Directory.GetFiles(Newest(1, "state", "checkpoint-*"), "MANIFEST-*")[0];

        Flip(kind == "snapshot" ? snapshot : manifest);

        await Within.Eventually(
            "it is replaced", () => File.Exists($"{snapshot}.damaged") && File.Exists(snapshot));
        await IsSoundAsync(1);
        await RestartAsync(1);
        await IsSoundAsync(1);
    }

    [FactOn(Systems.Unix)]
    public async Task A_deleted_folder_of_snapshots_is_filled_again()
    {
        await BeginAsync(servers: 1);
        var snapshot = Newest(1, "snapshots", "*.raft");

        Directory.Delete(PathOf(1, "snapshots"), recursive: true);

        await Within.Eventually("it is back", () => File.Exists(snapshot));
        await RestartAsync(1);
        await IsSoundAsync(1);
    }

    [TheoryOn(Systems.Unix)]
    [InlineData("")]
    [InlineData("state")]
    public async Task A_directory_that_is_away_for_a_while_costs_no_snapshot(string name)
    {
        await BeginAsync(servers: 1);
        var (directory, elsewhere) = (PathOf(1, name), PathOf(2));

        Directory.Move(directory, elsewhere);
        await StatusAsync(
            1, "it is reported", status => status.Problems.Any(problem => problem.Contains("Put it back")));
        Directory.Move(elsewhere, directory);

        await IsSoundAsync(1);
        Assert.Empty(Directory.GetFiles(PathOf(1, "snapshots"), "*.damaged"));
        await RestartAsync(1);
        await IsSoundAsync(1);
    }

    [FactOn(Systems.Unix)]
    public async Task A_checkpoint_whose_file_stays_missing_is_replaced()
    {
        await BeginAsync(servers: 1);
        var contents = Path.Combine(Newest(1, "state", "checkpoint-*"), "CONTENTS");

        File.Delete(contents);

        await Within.Eventually("it is back", () => File.Exists(contents));
        await IsSoundAsync(1);
        await RestartAsync(1);
        await IsSoundAsync(1);
    }

    [TheoryOn(Systems.Unix), Needs(Need.LongRun)]
    [InlineData("", "*.seg"), InlineData("snapshots", "*.raft"), InlineData("state", "CONTENTS")]
    public async Task Files_that_are_deleted_right_before_a_stop_are_replaced(string folder, string pattern)
    {
        ScrubInterval = TimeSpan.FromHours(1);
        await BeginAsync(servers: 1);
        await Client.ExecuteAsync(new byte[] { 99 }, Patience.Limit);

        Array.ForEach(
            Directory.GetFiles(PathOf(1, folder), pattern, SearchOption.AllDirectories), File.Delete);
        await RestartAsync(1);

        await IsSoundAsync(1);
        Assert.Equal(1, (await Client.QueryAsync(new byte[] { 99 }, timeout: Patience.Limit)).Length);
    }

    [FactOn(Systems.Unix), Needs(Need.LongRun)]
    public async Task A_stop_also_replaces_a_checkpoint_after_which_nothing_was_applied()
    {
        ScrubInterval = TimeSpan.FromHours(1);
        await BeginAsync(servers: 1);
        var contents = Path.Combine(Newest(1, "state", "checkpoint-*"), "CONTENTS");

        File.Delete(contents);
        await StopServerAsync(1);

        Assert.True(File.Exists(Path.Combine(Newest(1, "state", "checkpoint-*"), "CONTENTS")));
    }

    // Between two volumes, mv copies and deletes, so the server finds that its working copy is gone.
    [FactOn(Systems.Unix), Needs(Need.LongRun)]
    public async Task A_stop_leaves_the_snapshot_of_a_state_that_has_moved_to_another_volume()
    {
        ScrubInterval = TimeSpan.FromHours(1);
        await BeginAsync(servers: 1);
        var (state, volume) = (PathOf(1, "state"), PathOf(2));

        Directory.Move(state, volume);
        Directory.Delete(Directory.GetDirectories(volume, "db", SearchOption.AllDirectories)[0], true);
        await StopServerAsync(1);

        Assert.Empty(Directory.GetFiles(PathOf(1, "snapshots"), "*.damaged"));
        await RestartAsync(1, () => Directory.Move(volume, state));
        await IsSoundAsync(1);
    }

    [Theory]
    [InlineData(true, ".sst")]   // The live state shares the table, and no other server has a copy.
    [InlineData(false, ".seg")]
    [InlineData(false, ".raft")]
    public async Task Damage_that_must_not_be_mended_is_reported_and_stops_nothing(bool heals, string kind)
    {
        Heals = heals;
        await BeginAsync(servers: 1);
        var file = kind == ".sst" ? TableOf(1) : Newest(1, kind == ".seg" ? "" : "snapshots", $"*{kind}");

        Flip(file, kind == ".raft" ? null : 5000);

        await StatusAsync(1, "it is reported", status => status.Problems.Any(
            problem => problem.Contains(Path.GetFileName(file)) && problem.Contains("leaves the file")));
        await Client.ExecuteAsync(new byte[] { 99 }, Patience.Limit);
        Assert.True(File.Exists(file));
    }
}
