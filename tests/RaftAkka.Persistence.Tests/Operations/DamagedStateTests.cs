using RaftAkka.Testing;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>One of two servers has a damaged state, and gets the other's.</summary>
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
        var manifest = Directory.GetFiles(Newest(1, "state", "checkpoint-*"), "MANIFEST-*")[0];

        await RestartAsync(1, () => Flip(manifest));

        await Within.Eventually("it stops", () => Failure is not null);
        Assert.Contains("the state on disk has failed", Failure!.Message);
        Assert.Empty(Directory.GetFiles(PathOf(1, "snapshots"), "*.damaged"));
        Assert.True(File.Exists(manifest));
    }
}
