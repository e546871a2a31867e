using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing;
using static RaftAkka.Persistence.Tests.Engines.Pairs;
using static RaftAkka.Persistence.Tests.Engines.RestlessState;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>
/// The same random work on the journal's engine, whose events get their column family at random moments, and
/// on a model without families.
/// </summary>
public sealed class RandomFamilyTests : IDisposable
{
    private const int Steps = 400;

    private readonly RestlessState _real = new();
    private readonly SimulatedEngine _modelEngine = new(new MemoryDisk());
    private readonly IWorkingCopy _model;

    public RandomFamilyTests() => _model = _modelEngine.Import(Of());

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Sweep.Of(whole: 100, part: 2))];

    [Theory, MemberData(nameof(Seeds))]
    public void Every_read_equals_that_of_the_model_also_in_views_and_cursors_from_earlier(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < Steps; step += 10)
        {
            using IStateView view = _real.Copy.OpenView(), modelView = _model.OpenView();
            using IStateCursor cursor = _real.Copy.Scan([], []), modelCursor = _model.Scan([], []);

            Repeat.Times(5, _ => Write(random));
            if (random.Next(3) == 0) _real.Disturb(random);
            Repeat.Times(5, _ => Write(random));

            Assert.Equal(Text(modelCursor), Text(cursor));
            Repeat.Times(5, _ => AssertEqualReads(random, modelView, view));
            Repeat.Times(5, _ => AssertEqualReads(random, _model, _real.Copy));
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    [Needs(Need.RealTime)]
    public async Task A_journal_has_the_results_answers_and_digest_of_the_model(int seed)
    {
        var (random, requests) = (new Random(seed), new RandomFrames(seed));
        var (machine, model) = (new JournalMachine(), new JournalMachine());
        machine.Open(_real.Copy);
        model.Open(_model);
        for (var step = 0; step < Steps; step++)
        {
            (requests.LastOffset, requests.Now) = (((IJournalEnd)model).LastOffset!.Value, step * 3L);
            var (command, query) = (CommandAt(step, requests, random), requests.Query());
            Assert.Equal(ResultOf(model, command), ResultOf(machine, command));
            Assert.Equal(AnswerOf(model, _model, query), AnswerOf(machine, _real.Copy, query));
            if (random.Next(30) > 0) continue;

            if (random.Next(12) == 0) await _real.PurgeAsync();
            else _real.Disturb(random);
            machine.Open(_real.Copy);
            model.Open(_model);
            Assert.Equal(PairsOf(_model), PairsOf(_real.Copy));
        }

        _real.Checkpoint();
        using var scrubbed = _real.ReadNewest();
        Assert.Equal(PairsOf(_model), PairsOf(scrubbed));
    }

    public void Dispose()
    {
        _real.Dispose();
        _model.Dispose();
        _modelEngine.Dispose();
    }

    // The keys of events begin with O. The others lie right below and above them.
    private static byte[] AKey(Random random, int length) =>
        [random.GetItems("NOOOP"u8, 1)[0], .. random.GetItems<byte>([0, 1, 7, 255], length - 1)];

    private static byte[] AKey(Random random) => AKey(random, random.Next(1, 4));

    private static void AssertEqualReads(Random random, IStateReader model, IStateReader real)
    {
        var from = random.Next(5) == 0 ? [] : AKey(random);
        var before = random.Next(5) == 0 ? [] : AKey(random);
        var descending = random.Next(2) == 0;
        Assert.Equal(Text(model.Scan(from, before, descending)), Text(real.Scan(from, before, descending)));

        var key = AKey(random);
        Assert.Equal(model.Find(key), real.Find(key));

        var keys = Enumerable.Range(0, 8).Select(_ => AKey(random, length: 2)).ToList();
        var values = new byte[]?[keys.Count];
        IBatchReader.FindAll(real, [.. keys.SelectMany(bytes => bytes)], values);
        Assert.Equal(keys.Select(bytes => model.Find(bytes)), values);
    }

    private static CommittedCommand CommandAt(int step, RandomFrames requests, Random random)
    {
        if (step == Steps / 2)
        {
            const long Time = 1L << 51;
            var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, Time)
            {
                CommittedOffset = Math.Max(requests.LastOffset - 2, 0),
            };
            return new CommittedCommand { LossTime = Time, Body = notice.Encode() };
        }

        var body = step < 20 ? requests.ImportCommand()
            : step == 20 ? requests.EndOfImport()
            : random.Next(40) == 0 ? new EraseId("a"u8.ToArray()).Encode()
            : requests.Command();
        return new CommittedCommand { Body = body, Time = new DateTimeOffset(requests.Now, TimeSpan.Zero) };
    }

    private static string ResultOf(JournalMachine machine, CommittedCommand command)
    {
        if (command.LossTime is null && machine.Validate(command.Body.Span) is { } problem) return problem;

        var result = Convert.ToHexString(machine.Apply(command).Span);
        machine.EndBatch(default);
        return result;
    }

    private static string AnswerOf(JournalMachine machine, IWorkingCopy state, byte[] query)
    {
        using var view = state.OpenView();
        try
        {
            var answer = machine.NeedsView(query) ? machine.Query(query, view) : machine.Query(query);
            return Convert.ToHexString(answer.Span);
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    private void Write(Random random)
    {
        var (kind, key, end) = (random.Next(12), AKey(random), AKey(random));
        var value = Bytes($"{random.Next()}".PadRight(random.Next(200) == 0 ? 70_000 : 0));
        foreach (var state in new[] { _model, _real.Copy })
        {
            if (kind == 0) state.DeleteRange(key, end);
            else if (kind < 4) state.Delete(key);
            else state.Put(key, value);
        }
    }
}
