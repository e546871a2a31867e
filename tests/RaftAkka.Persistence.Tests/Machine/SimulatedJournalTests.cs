using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.TestKit;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// The machine on simulated servers, under all faults.
/// </summary>
public sealed class SimulatedJournalTests
{
    [Fact]
    public void Two_writers_never_share_a_number_and_a_live_reader_sees_each_event_once()
    {
        var seeds = Sweep.Of(whole: 200, part: 3);
        var pushed = 0L;

        var report = Simulator.Run(
            () => new JournalMachine(),
            cluster =>
            {
                AddWriters(cluster);
                AddReader(cluster, () => Interlocked.Increment(ref pushed));
            },
            new SimulationOptions { Seeds = seeds, Workers = 1 });

        Assert.True(report.Elections > seeds && pushed > seeds, $"{report}, {pushed} pushed");
    }

    private static void AddWriters(SimulatedCluster<JournalMachine> cluster)
    {
        var acknowledged = new Dictionary<string, long> { ["a"] = 0, ["ab"] = 0 };
        var taken = new HashSet<(string, long)>();
        cluster.AddUsers(3, async user =>
        {
            var id = user.Pick("a", "ab");
            var before = acknowledged[id];
            var journal = new JournalClient(user.Client);
            var read = new ReadPage(Source.Id, Name(id), Math.Max(0, before - 3), long.MaxValue);
            var highest = (await journal.QueryAsync(read, default)).Head;
            cluster.Require("no acknowledged event is lost", highest >= before);

            var write = WriteOf(id, highest, (highest + 1, 20, ["t"]), (highest + 2, 20, []));
            if (await journal.ExecuteAsync(write, default) is WriterConflict) return;

            cluster.Require("a number has one writer", taken.Add((id, highest)));
            acknowledged[id] = Math.Max(acknowledged[id], highest + 2);
        });
    }

    // Stale answers stand for followers that lag.
    private static void AddReader(SimulatedCluster<JournalMachine> cluster, Action onPushed)
    {
        var (after, offset, isBehind) = (0L, -1L, true);
        var last = new Dictionary<int, long> { [1] = -1, [2] = -1 };
        cluster.AddUsers(1, async user =>
        {
            var consistency = user.Pick(ReadConsistency.Linearizable, ReadConsistency.Stale);
            JournalQuery<Page> query = isBehind
                ? new ReadPage(Source.Tag, Name("t"), after, long.MaxValue)
                : new PollPage(Source.Tag, Name("t"), after);
            var page = AnswerCodec.Decode(query, await (isBehind
                ? user.Client.QueryAsync(query.Encode(), consistency)
                : user.Client.LongPollAsync(query.Encode(), consistency, user.Stopping)));
            foreach (var (position, record) in page.ReadItems())
            {
                EventFields.OfRecord(record.Span, out var id);
                cluster.Require("no event is skipped or repeated", position == (offset += 2));
                cluster.Require(
                    "an id is in order", EventDecoder.SequenceNrOf(record.Span) == (last[id.Length] += 2));
                if (!isBehind) onPushed();
            }

            (after, isBehind) = (page.Reached, page.Reached < page.Head);
        });
    }
}
