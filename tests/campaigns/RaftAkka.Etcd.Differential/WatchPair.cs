using Mvccpb;
using static Etcdserverpb.WatchCreateRequest.Types;

namespace RaftAkka.Etcd.Differential;

/// <summary>The same watches on both servers.</summary>
internal sealed class WatchPair(ServerPair pair) : IDisposable
{
    private readonly WatchRecorder _etcd = new(pair.Etcd);
    private readonly WatchRecorder _ours = new(pair.Ours);
    private readonly List<LiveWatch> _open = [];

    public int Count => _open.Count;

    /// <summary>The number of compared events.</summary>
    public long Events { get; private set; }

    public async Task CreateAsync(RandomEtcdRequests random)
    {
        var create = random.Watch();
        if (random.Chance(4))
            create.WatchId = random.Chance(3) && Count > 0 ? _open[0].Id : 1_000 + pair.Requests;

        var request = new WatchRequest { CreateRequest = create };
        if (await AskAsync(request) is not { Canceled: false, WatchId: var id }) return;

        if (create.StartRevision > 0 && create.StartRevision < random.Compacted)
        {
            // etcd's header has no revision.
            await pair.CompareAsync(
                request, (server, _) => Of(server).NextAnswerAsync(), answer => answer.Header.Revision = 0);
            return;
        }

        var atCompaction = create.StartRevision == random.Compacted ? random.Compacted : 0;
        _open.Add(new LiveWatch(id, create, random.KeyIn(create.Key, create.RangeEnd), atCompaction));
    }

    /// <summary>Compares all events so far. A put and a delete in each range mark their end.</summary>
    public async Task CompareEventsAsync()
    {
        var keys = _open.Select(watch => watch.Key).OfType<ByteString>().Distinct().ToList();
        var put = await WriteAsync(keys.Select(key => new RequestOp { RequestPut = new() { Key = key } }));
        var delete =
            await WriteAsync(keys.Select(key => new RequestOp { RequestDeleteRange = new() { Key = key } }));
        foreach (var watch in _open)
        {
            var last = !watch.Request.Filters.Contains(FilterType.Nodelete) ? delete
                : !watch.Request.Filters.Contains(FilterType.Noput) ? put
                : 0;
            if (watch.Key is null || last < watch.Request.StartRevision) last = 0;

            var expected = Allowed(watch, await _etcd.TakeAsync(watch.Id, last));
            var actual = Allowed(watch, await _ours.TakeAsync(watch.Id, last));
            var same = expected.Zip(actual).TakeWhile(both => both.First.Equals(both.Second)).Count();
            pair.Require(
                same == Math.Max(expected.Count, actual.Count), watch.Request,
                expected.ElementAtOrDefault(same), actual.ElementAtOrDefault(same));
            Events += same;
        }
    }

    /// <summary>
    /// Compares the events, and cancels the watches of earlier revisions that no event can show to have
    /// caught up. etcd serves them every 100 ms, and a compaction before that would end them.
    /// </summary>
    public async Task PrepareForCompactionAsync()
    {
        await CompareEventsAsync();
        foreach (var watch in _open.FindAll(watch => watch.IsSilent && watch.Request.StartRevision > 0))
        {
            await AskAsync(new WatchRequest { CancelRequest = new() { WatchId = watch.Id } });
            _open.Remove(watch);
        }
    }

    /// <summary>Compares the events, asks for progress, and cancels the oldest watches.</summary>
    public async Task CancelAsync(int count)
    {
        await CompareEventsAsync();

        // From 3.5.13 on, etcd too does not answer while a watch waits for its first revision.
        if (Count > 0 && _open.TrueForAll(watch => watch.Request.StartRevision <= pair.Revision))
            await AskAsync(new WatchRequest { ProgressRequest = new() });
        foreach (var watch in _open[..count])
            await AskAsync(new WatchRequest { CancelRequest = new() { WatchId = watch.Id } });
        _open.RemoveRange(0, count);
    }

    public void Dispose()
    {
        _etcd.Dispose();
        _ours.Dispose();
    }

    // Of the compacted revision itself, etcd has lost the previous entries, and may have lost the deletes.
    private static List<Event> Allowed(LiveWatch watch, List<Event> events)
    {
        events.RemoveAll(
            it => it.Kv.ModRevision == watch.AtCompaction && it.Type == Event.Types.EventType.Delete);
        foreach (var put in events.Where(it => it.Kv.ModRevision == watch.AtCompaction)) put.PrevKv = null;
        return events;
    }

    private async Task<long> WriteAsync(IEnumerable<RequestOp> operations)
    {
        var request = new TxnRequest { Success = { operations } };
        await pair.CompareAsync(request, (server, call) => server.Keys.TxnAsync(request, call).ResponseAsync);
        return pair.Revision;
    }

    private Task<WatchResponse?> AskAsync(WatchRequest request) =>
        pair.CompareAsync(request, (server, _) => Of(server).AskAsync(request));

    private WatchRecorder Of(ComparedServer server) => server == pair.Etcd ? _etcd : _ours;

    /// <param name="Id">The id on both streams.</param>
    /// <param name="Request">The request.</param>
    /// <param name="Key">A key in its range; null if no request has one.</param>
    /// <param name="AtCompaction">Its first revision, if that was the compacted one; otherwise 0.</param>
    private sealed record LiveWatch(long Id, WatchCreateRequest Request, ByteString? Key, long AtCompaction)
    {
        public bool IsSilent => Key is null
            || (Request.Filters.Contains(FilterType.Noput) && Request.Filters.Contains(FilterType.Nodelete));
    }
}
