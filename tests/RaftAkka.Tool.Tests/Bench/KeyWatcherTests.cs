using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Tests.Bench;

public sealed class KeyWatcherTests
{
    [Fact]
    public void A_writer_waits_for_its_own_revision()
    {
        var watcher = Watching(4, 5);

        Assert.Equal((true, false), (watcher.ReachedAsync(5).IsCompletedSuccessfully, watcher.ReachedAsync(6).IsCompleted));
    }

    [Theory]
    [InlineData(4), InlineData(6)]
    public void A_repeated_or_skipped_change_ends_the_run(long next) =>
        Assert.IsType<ToolException>(Watching(4, next).ReachedAsync(5).Exception?.InnerException);

    private static KeyWatcher Watching(params long[] versions) => new(versions.ToAsyncEnumerable().Select(version =>
        new RevisionChanges(version, [new(ChangeKind.Put, new KeyValueEntry("k"u8.ToArray(), default, new(1, version, version)))])));
}
