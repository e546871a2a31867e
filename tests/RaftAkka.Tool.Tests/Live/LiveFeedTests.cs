using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Tests.Live;

[Needs(Need.RealTime)]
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
    public async Task A_page_opens_with_the_last_picture_and_the_events_before_it()
    {
        _feed.Start();
        await AnswerAsync(leader: "n1");
        _feed.Refresh();
        await AnswerAsync(leader: "n2");
        _feed.Refresh();
        await _questions.Reader.ReadAsync();   // So the second answer is published.

        using var late = _feed.TryJoin()!;

        var sent = await ReadAsync(late, 2);
        Assert.StartsWith("event: picture", sent[0], StringComparison.Ordinal);
        Assert.Matches("^event: history\n.*n1 leads in term 1.*n2 leads in term 1", sent[1]);
    }

    [Fact]
    public async Task The_cluster_is_asked_once_for_all_viewers()
    {
        using var ann = _feed.TryJoin()!;
        using var bob = _feed.TryJoin()!;

        _feed.Start();
        await AnswerAsync();

        Assert.Equal(await ReadAsync(ann, 2), await ReadAsync(bob, 2));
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
        _feed.Start();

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
        var events = new List<string>();
        await foreach (var sent in viewer.EventsAsync(default))
        {
            events.Add(Encoding.UTF8.GetString(sent.Span));
            if (events.Count == count) break;
        }

        return events;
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

    private async Task AnswerAsync(string leader = "n1") =>
        (await _questions.Reader.ReadAsync()).SetResult(Observed.Cluster(commit: 1, term: 1, leader));
}
