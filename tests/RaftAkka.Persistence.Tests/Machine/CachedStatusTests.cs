using RaftAkka.JournalTesting;
using RaftAkka.Machine;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The status of an id, which the machine answers from its cache where that is cheap.</summary>
public sealed class CachedStatusTests : IDisposable
{
    private const long Today = 1_800_000_000_000_000;

    private static readonly string[] Ids = ["a", "b", "e", "f"];

    private readonly DirectJournal _journal = new();

    [Fact]
    public void The_status_of_a_written_id_is_answered_in_place()
    {
        Writes("a", known: 0, commandId: "c0");

        Assert.Equal(RequestCost.Short, CostOf(StatusOf("a", commandIds: 0)));
        Assert.Equal(RequestCost.Short, CostOf(StatusOf("a", commandIds: 1)));
    }

    [Fact]
    public void An_id_outside_the_cache_and_many_command_ids_get_a_view_so_they_delay_no_write()
    {
        Writes("a", known: 0, commandId: "c0");
        _journal.Reopen();
        Writes("b", known: 0, commandId: "c0");

        Assert.Equal(RequestCost.LongOnView, CostOf(StatusOf("a", commandIds: 0)));
        Assert.Equal(RequestCost.LongOnView, CostOf(StatusOf("unknown", commandIds: 0)));
        Assert.Equal(RequestCost.LongOnView, CostOf(StatusOf("b", commandIds: 9)));
    }

    [Fact]
    public void An_invalid_query_fails_only_when_it_is_answered()
    {
        Writes("a", known: 0, commandId: "c0");
        var (cut, large) = (StatusOf("a", 1)[..^1], StatusOf("a", JournalLimits.CommandIdsMax + 1));

        Assert.Equal(RequestCost.LongOnView, CostOf(cut));
        Assert.Equal(RequestCost.LongOnView, CostOf(cut[..4]));
        Assert.Throws<InvalidDataException>(() => _journal.Machine.Query(large));
    }

    [Fact]
    public async Task An_id_that_is_written_again_after_its_erase_shows_the_erase_and_no_old_command()
    {
        var query = new ReadIdStatus(Name("a"), CommandIds(1));
        Writes("a", known: 0, commandId: "c0");
        var before = await _journal.Client.QueryAsync(query, default);

        _journal.Apply(new EraseId(Name("a")));
        Writes("a", known: 0, commandId: "other");
        var after = await _journal.Client.QueryAsync(query, default);

        Assert.Equal(RequestCost.Short, CostOf(query.Encode()));
        Assert.Equal((1, 0, false), (before.Highest, before.Gaps.ErasedAt, before.StoredIds.IsEmpty));
        Assert.Equal((1, 2, true), (after.Highest, after.Gaps.ErasedAt, after.StoredIds.IsEmpty));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void The_cache_answers_as_a_view_does_through_an_import_deletes_erases_and_restores(int seed)
    {
        var (random, requests) = (new Random(seed), new RandomFrames(seed));
        for (var step = 0; step < 10; step++) Applies(requests.ImportCommand(), requests);
        Applies(requests.EndOfImport(), requests);

        var restore = _journal.Backup();
        for (var step = 1; step <= 300; step++)
        {
            if (step % 100 == 30) restore = _journal.Backup();
            if (step % 100 == 60) restore();
            if (step % 100 is 60 or 90)
                LosesAfter(Math.Max(requests.LastOffset - 2, 0), Today + (step << 20));
            Writes(random.GetItems(Ids, 1)[0], known: random.Next(4), commandId: $"c{random.Next(4)}");
            Applies(requests.Command(), requests);
        }
    }

    public void Dispose() => _journal.Dispose();

    private static byte[] CommandIds(int count)
    {
        using var fields = new Packer();
        for (var number = 0; number < count; number++) fields.Text($"c{number}");
        return fields.ToArray();
    }

    private static byte[] StatusOf(string id, int commandIds) =>
        new ReadIdStatus(Name(id), CommandIds(commandIds)).Encode();

    private static string OutcomeOf(Func<ReadOnlyMemory<byte>> query)
    {
        try
        {
            return Convert.ToHexString(query().Span);
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    private RequestCost CostOf(byte[] query) => new MachineFeatures(_journal.Machine).CostOfQuery(query);

    private void Writes(string id, long known, string commandId) =>
        _journal.Apply(WriteOf(id, known, (known + 1, 1, [])) with { CommandId = Name(commandId) });

    private void LosesAfter(long committed, long time)
    {
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, time) { CommittedOffset = committed };
        _journal.Machine.Apply(new CommittedCommand { LossTime = time, Body = notice.Encode() });
    }

    private void Applies(byte[] command, RandomFrames requests)
    {
        var machine = _journal.Machine;
        if (machine.Validate(command) is null) _journal.Apply(command);
        requests.LastOffset = ((IJournalEnd)machine).LastOffset!.Value;

        using var view = _journal.OpenView();
        Assert.All(Ids.Select(id => StatusOf(id, commandIds: 3)), query =>
            Assert.Equal(OutcomeOf(() => machine.Query(query, view)), OutcomeOf(() => machine.Query(query))));
    }
}
