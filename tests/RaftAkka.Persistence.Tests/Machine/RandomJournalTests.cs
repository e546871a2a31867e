using System.Collections.Concurrent;
using System.Text;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Testing;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>Random commands on the machine and on lists.</summary>
public sealed class RandomJournalTests : IDisposable
{
    // Prefixes of each other, and the bytes that a careless layout of keys would take for separators.
    private static readonly string[] Names =
        ["", "a", "a\0", "a\0\0\0\0\0\0\0\u0001", "ab", "ä/€ 😀", "\uffff"];

    private readonly DirectJournal _journal = new();
    private readonly DirectJournal _twin = new();
    private readonly List<Stored> _written = [];
    private readonly List<string> _ids = [];
    private readonly Dictionary<string, long> _highest = Names.ToDictionary(id => id, _ => 0L);
    private readonly Dictionary<string, long> _deletedTo = Names.ToDictionary(id => id, _ => 0L);

    private IEnumerable<Stored> Kept => _written.Where(stored => stored.SequenceNr > _deletedTo[stored.Id]);

    [Theory, Numbers(1, 6)]
    public async Task Queries_equal_the_model_and_the_state_is_independent_of_batches_and_restarts(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 300; step++)
        {
            Step(random, deletes: true);
            if (step % 5 == 0) await CheckQueriesAsync(random);
        }

        Assert.Equal(_journal.Dump(), _twin.Dump());
        foreach (var id in Names)
            _journal.Apply(new DeleteEvents(Name(id), long.MaxValue));
        Assert.Matches("^#I+N+$", _journal.KindsOfKeys());
    }

    [Theory, Numbers(1, 4)]
    [Needs(Need.RealTime)]
    public async Task Live_queries_get_each_event_once_also_beyond_the_tail_and_across_snapshots(int seed)
    {
        var random = new Random(seed);
        using var stop = new CancellationTokenSource();
        (Source Source, string Name)[] queries =
            [(Source.All, ""), (Source.Ids, ""), (Source.Tag, "a"), (Source.Tag, ""), (Source.Id, "a")];
        var seen = queries.Select(_ => new ConcurrentQueue<long>()).ToArray();
        var readers = queries.Select(async (query, index) =>
        {
            var feed = new Feed(_journal.Client, query.Source, Name(query.Name), isLive: true);
            await foreach (var item in feed.ReadAsync(0, long.MaxValue, stop.Token).ConfigureAwait(false))
                seen[index].Enqueue(item.Position);
        }).ToArray();

        for (var step = 0; step < 300; step++)
        {
            Step(random, deletes: false);
            if (step % 100 == 0)
                await Within.Eventually("all wait", () => _journal.WaitingPolls == queries.Length);
        }

        _journal.Reopen();
        await Within.Eventually("all wait", () => _journal.WaitingPolls == queries.Length);
        Assert.Equal(queries.Select(query => Expected(query.Source, query.Name, 0).ToArray()), seen.Select(
            s => s.ToArray()));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(readers));
    }

    public void Dispose()
    {
        _journal.Dispose();
        _twin.Dispose();
    }

    private void Step(Random random, bool deletes)
    {
        var id = Names[random.Next(Names.Length)];
        if (random.Next(40) == 0) _journal.Reopen();
        if (deletes && random.Next(8) == 0)
        {
            var to = random.Next(5) == 0 ? long.MaxValue : random.NextInt64(_highest[id] + 3);
            Assert.IsType<Done>(Apply(new DeleteEvents(Name(id), to)));
            _deletedTo[id] = Math.Max(_deletedTo[id], Math.Min(to, _highest[id]));
            return;
        }

        var known = Math.Max(0, _highest[id] + (random.Next(6) == 0 ? random.Next(-2, 3) : 0));
        var last = known;
        var events = Enumerable.Range(0, random.Next(1, 4)).Select(_ => (
            SequenceNr: last += random.Next(1, 3),
            Bytes: random.Next(20) == 0 ? random.Next(400_000) : random.Next(3000),
            Tags: Names.Where(_ => random.Next(4) == 0).ToArray())).ToArray();
        var command = WriteOf(id, known, events);
        if (known < _highest[id])
        {
            Assert.Equal(new WriterConflict(_highest[id]), Apply(command));
            return;
        }

        if (random.Next(30) == 0)
        {
            _journal.Reopen(command);
            _twin.Apply(command);
        }
        else
        {
            Assert.IsType<Done>(Apply(command));
        }

        if (!_ids.Contains(id)) _ids.Add(id);
        _highest[id] = last;
        foreach (var next in events)
            _written.Add(new Stored(_written.Count + 1, id, next.SequenceNr, next.Tags));

        JournalReply Apply(JournalCommand next)
        {
            var result = _journal.Apply(next, endsBatch: random.Next(3) == 0);
            Assert.Equal(result, _twin.Apply(next));
            return result;
        }
    }

    private async Task CheckQueriesAsync(Random random)
    {
        var name = Names[random.Next(Names.Length)];
        foreach (var source in Enum.GetValues<Source>())
        {
            var end =
                source switch { Source.Id => _highest[name], Source.Ids => _ids.Count, _ => _written.Count };
            var after = random.Next(3) == 0 ? 0 : random.NextInt64(end + 2);
            var to = random.Next(2) == 0 ? long.MaxValue : random.NextInt64(end + 2);
            var feed =
                new Feed(_journal.Client, source, source is Source.Id or Source.Tag ? Name(name) : [], false);
            if (source != Source.Id && after > end && after < to)
            {
                await Assert.ThrowsAsync<InvalidOperationException>(
                    () => ListAsync(feed.ReadAsync(after, to, default)));
                continue;
            }

            var items = await ListAsync(feed.ReadAsync(after, to, default));

            Assert.Equal(Expected(source, name, after, to), items.Select(item => item.Position));
            Assert.All(items, item => Check(source, item.Position, item.Bytes.Span));
            if (source is Source.Id or Source.Ids) continue;

            var count = random.Next(1, 30);
            Assert.Equal(
                Expected(source, name, 0).TakeLast(count),
                Expected(source, name, (await feed.RewindAsync(count, default)).After));
        }

        Assert.Equal(_highest[name], (await _journal.Client.ReadAsync(
            Source.Id, Name(name), 0, long.MaxValue, default)).Head);
    }

    private void Check(Source source, long position, ReadOnlySpan<byte> bytes)
    {
        if (source == Source.Ids)
        {
            Assert.Equal(_ids[(int)position - 1], Encoding.UTF8.GetString(bytes));
            return;
        }

        var (stored, sequenceNr) =
            (_written[(int)position - 1], EventFields.OfRecord(bytes, out var id).SequenceNr);
        Assert.Equal((stored.Id, stored.SequenceNr), (Encoding.UTF8.GetString(id), sequenceNr));
        Assert.Equal(stored.Tags, EventDecoder.TagsOf(bytes));
    }

    private IEnumerable<long> Expected(Source source, string name, long after, long to = long.MaxValue) =>
        source switch
        {
            Source.Ids =>
                Enumerable.Range(1, _ids.Count).Select(at => (long)at).Where(at => at > after && at <= to),
            Source.Id => Kept.Where(stored => stored.Id == name)
                .Where(stored => stored.SequenceNr > after && stored.SequenceNr <= to)
                .Select(stored => stored.Offset),
            _ => Kept.Where(stored => source == Source.All || stored.Tags.Contains(name))
                .Select(stored => stored.Offset).Where(offset => offset > after && offset <= to),
        };

    private sealed record Stored(long Offset, string Id, long SequenceNr, string[] Tags);
}
