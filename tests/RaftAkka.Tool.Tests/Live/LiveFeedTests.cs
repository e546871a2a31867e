using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Tests.Live;

public sealed class LiveFeedTests : IDisposable
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;

    // What the cluster is asked, and answers when the test says so.
    private readonly Channel<TaskCompletionSource<ClusterStatus>> _questions =
        Channel.CreateUnbounded<TaskCompletionSource<ClusterStatus>>();

    private readonly LiveFeed _feed;

    public LiveFeedTests() => _feed = new LiveFeed(new ClusterHistory(new("orders"), new("n1")), Ask, TimeProvider.System)
    {
        Interval = Never,
    };

    public void Dispose() => _feed.Dispose();

    [Fact]
    public async Task The_cluster_is_only_asked_while_there_are_viewers_and_once_for_all_of_them()
    {
        _feed.Refresh();
        Assert.Equal(0, _questions.Reader.Count);

        using var ann = _feed.TryJoin()!;
        using var bob = _feed.TryJoin()!;
        await AnswerAsync();
        Assert.Equal(["history", "picture"], await ReadAsync(ann, 2));
        Assert.Equal(["history", "picture"], await ReadAsync(bob, 2));

        using var late = _feed.TryJoin()!;
        Assert.Equal(["picture", "history"], await ReadAsync(late, 2));   // It does not wait for the next picture.
        late.Dispose();

        ann.Dispose();
        _feed.Refresh();
        await AnswerAsync();

        bob.Dispose();
        _feed.Refresh();
        Assert.Equal(0, _questions.Reader.Count);

        using var eve = _feed.TryJoin()!;
        await AnswerAsync();
        Assert.Equal(0, _questions.Reader.Count);
    }

    // A page may be open for months.
    [Fact]
    public async Task A_viewer_does_not_keep_the_events_that_it_has_read()
    {
        var (viewer, events, early) = await ReadSomeAsync();
        GC.Collect();

        Assert.False(early.TryGetTarget(out _));
        await events.DisposeAsync();
        viewer.Dispose();
    }

    [Fact]
    public async Task A_viewer_that_reads_too_slowly_is_dropped()
    {
        using var slow = _feed.TryJoin()!;
        using var fast = _feed.TryJoin()!;
        await using var events = fast.EventsAsync(default).GetAsyncEnumerator();
        await events.MoveNextAsync();

        for (var number = 0; number <= LiveFeed.EventsBehindMax; number++)
        {
            Assert.False(slow.Dropped.IsCancellationRequested);
            await AnswerAsync();
            await events.MoveNextAsync();
            _feed.Refresh();
        }

        await DroppedAsync(slow);
        Assert.False(fast.Dropped.IsCancellationRequested);
    }

    [Fact]
    public void The_number_of_viewers_is_limited()
    {
        var viewers = Enumerable.Range(0, LiveFeed.ViewersMax).Select(_ => _feed.TryJoin()!).ToList();
        Assert.Null(_feed.TryJoin());

        viewers[0].Dispose();
        viewers[0].Dispose();
        Assert.NotNull(_feed.TryJoin());
        Assert.Null(_feed.TryJoin());
    }

    [Fact]
    public async Task A_server_that_stops_drops_its_viewers()
    {
        using var viewer = _feed.TryJoin()!;

        _feed.Dispose();

        await DroppedAsync(viewer);
        Assert.Null(_feed.TryJoin());
    }

    private static async Task DroppedAsync(Viewer viewer) =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new TaskCompletionSource().Task.WaitAsync(viewer.Dropped));

    private static async Task<List<string>> ReadAsync(Viewer viewer, int count)
    {
        var types = new List<string>();
        await foreach (var sent in viewer.EventsAsync(default))
        {
            types.Add(Encoding.UTF8.GetString(sent.Span).Split('\n')[0]["event: ".Length..]);
            if (types.Count == count) break;
        }

        return types;
    }

    private Task<ClusterStatus> Ask()
    {
        var question = new TaskCompletionSource<ClusterStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions.Writer.TryWrite(question);
        return question.Task;
    }

    // A separate method, so that no local variable keeps an event alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task<(Viewer, IAsyncEnumerator<ReadOnlyMemory<byte>>, WeakReference<LiveEvent>)> ReadSomeAsync()
    {
        var last = new LiveEvent(0, default);
        var viewer = new Viewer(default, default, last, _ => { });
        var events = viewer.EventsAsync(default).GetAsyncEnumerator();
        await events.MoveNextAsync();   // The history.
        var early = new WeakReference<LiveEvent>(last);
        for (var number = 0; number < 4; number++)
        {
            last = last.Append(default);
            await events.MoveNextAsync();
        }

        return (viewer, events, early);
    }

    private async Task AnswerAsync() => (await _questions.Reader.ReadAsync()).SetResult(Observed.Cluster(commit: 1, term: 1, "n1"));
}
