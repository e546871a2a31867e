using RaftAkka.Protocol;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>One of two servers has a damaged state, and gets the other's.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class DamagedStateTests : DamagedFiles
{
    [Fact]
    public async Task The_scrub_finds_damage_in_a_table_of_the_live_state()
    {
        await BeginAsync(servers: 2);
        var table = TableOf(2);

        Flip(table);

        await Within.Eventually("the table is gone", () => !File.Exists(table));
        await IsSoundAsync(2);
    }

    [TheoryOn(Systems.Unix)]
    [InlineData(true)]
    [InlineData(false)]
    [Needs(Need.LongRun)]
    public async Task A_running_server_gets_its_deleted_state_again(bool leads)
    {
        await BeginAsync(servers: 2);
        var first = await StatusAsync(1, "it knows the leader", status => status.View.Leader is not null);
        var server = first!.Role == ServerRole.Leader == leads ? 1 : 2;
        var state = PathOf(server, "state");

        // In place, the deletion would race with that of an old checkpoint.
        Directory.Move(state, PathOf(3));
        Directory.Delete(PathOf(3), recursive: true);

        await Within.Eventually(
            "it has a state again",
            () => Directory.Exists(state) && Directory.GetDirectories(state).Length > 0);
        await IsSoundAsync(server);
        await RestartAsync(server);
        await IsSoundAsync(server);
    }

    [Theory]
    [InlineData("state")]
    [InlineData("snapshots")]
    [InlineData("a table")]   // Only the digest reads there.
    public async Task A_server_starts_without_a_part_of_its_state(string lost)
    {
        ScrubInterval = TimeSpan.Zero;
        await BeginAsync(servers: 2);
        var table = TableOf(2);

        await RestartAsync(2, () =>
        {
            if (lost == "a table") Flip(table);
            else Directory.Delete(PathOf(2, lost), recursive: true);
        });

        await Within.Eventually("the table is gone", () => !File.Exists(table));
        await IsSoundAsync(2);
    }

    [Fact]
    public async Task A_lone_server_stops_and_keeps_its_checkpoints()
    {
        ScrubInterval = TimeSpan.Zero;
        await BeginAsync(servers: 1);
        await StopServerAsync(1);   // The stop takes the newest checkpoint.
        var manifest = Directory.GetFiles(Newest(1, "state", "checkpoint-*"), "MANIFEST-*")[0];

        await RestartAsync(1, () => Flip(manifest));

        await Within.Eventually("it stops", () => Failure is not null);
        Assert.Contains("the state on disk has failed", Failure!.Message);
        Assert.Empty(Directory.GetFiles(PathOf(1, "snapshots"), "*.damaged"));
        Assert.True(File.Exists(manifest));
    }
}
