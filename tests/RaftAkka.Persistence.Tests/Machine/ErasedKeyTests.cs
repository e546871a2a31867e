using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The hashes that an erase keeps of its id's keys.</summary>
public sealed class ErasedKeyTests : IDisposable
{
    private const long Minute = TimeSpan.TicksPerMinute;

    private static readonly byte[] Ann = Name("ann@example.com");
    private static readonly CommandKey Paid = new("payment-17");
    private static readonly CommandKey Denied = new("payment-18");

    private readonly DirectJournal _journal = new();
    private readonly DirectJournal _target = new();

    public ErasedKeyTests() => _journal.Apply(new AdoptCatalog());

    [Fact]
    public void An_erased_id_refuses_its_used_keys_also_in_its_next_lives_and_other_ids_do_not()
    {
        var (generated, second) = (Generated("call"), new CommandKey("second"));
        Store(Change(Paid), Refusal(Denied), Change(generated));

        Erase();
        Store(Change(second));
        Erase();

        Assert.All([Paid, generated, second], key => AssertUsed(UsedKey.DoneBeforeErase, key));
        AssertUsed(UsedKey.RefusedBeforeErase, Denied);
        Assert.IsType<Done>(_journal.Apply(Write(Name("bob"), Change(Paid))));
    }

    [Fact]
    public void The_state_keeps_no_id_key_fingerprint_or_answer()
    {
        Store(Change(Paid), Refusal(Denied), Change(Generated("payment-19")));

        Erase();

        var state = string.Concat(_journal.Dump());
        Assert.All(
            ["example", "payment", "print", "answer", "reason"],
            text => Assert.DoesNotContain(
                Convert.ToHexString(Name(text)), state, StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public void Many_keys_count_from_the_first_step_of_the_erase_to_the_last_through_restarts()
    {
        _journal.Apply(WriteOf("ann@example.com", 0, (1, 1, [])) with { CommandId = Name("entity") });
        var keys = StoreMany(JournalLimits.DeleteKeysMax + 100);
        Store(Refusal(new("last")), Change(Generated("call")));

        var reply = _journal.Apply(new EraseWithRecipients(Ann, []));
        Assert.Contains('y', _journal.KindsOfKeys());
        for (; reply is EraseContinues; reply = _journal.Apply(new ContinueErasing(Ann)))
        {
            _journal.Reopen();
            Assert.All(
                [keys[0], keys[^1], new("entity"), Generated("call")],
                key => AssertUsed(UsedKey.DoneBeforeErase, key));
            AssertUsed(UsedKey.RefusedBeforeErase, new("last"));
            Assert.Null(Find(new("unused")));
        }

        Assert.Equal((keys.Count + 3, 0, 0), (Count('B'), Count('K'), Count('y')));
    }

    [Fact]
    public void A_hash_lasts_for_the_retention_after_the_erase_and_then_leaves_the_state()
    {
        Store(Change(Paid));
        Pass(seconds: 600);
        Store(Refusal(Denied), Change(Generated("call")));
        _journal.Now += TimeSpan.FromSeconds(30);

        Erase();
        Pass(seconds: 59);

        // A key without changes ends when it would have without the erase.
        Assert.Equal((UsedKey.DoneBeforeErase, null), (Find(Paid), Find(Denied)));
        Pass(seconds: 1);
        Assert.Equal((0, 0, 0), (Count('A'), Count('B'), Count('J')));
        Store(Change(Paid));
    }

    [Fact]
    public void The_erase_of_the_earlier_release_keeps_the_hashes_too()
    {
        Store(Change(Paid));

        _journal.Apply(new EraseId(Ann));

        AssertUsed(UsedKey.DoneBeforeErase, Paid);
    }

    [Fact]
    public void A_restore_reads_the_same_hashes_from_an_unfinished_erase_as_from_a_finished_one()
    {
        _journal.Apply(WriteOf("ann@example.com", 0, (1, 1, [])) with { CommandId = Name("entity") });
        var keys = StoreMany(JournalLimits.DeleteKeysMax);
        _journal.Apply(new EraseWithRecipients(Ann, []));
        Assert.Contains('y', _journal.KindsOfKeys());

        var early = ReadHashes();
        Erase();

        Assert.Equal(keys.Count + 1, early.Count);
        Assert.Equal(ReadHashes(), early);

        List<(string, long)> ReadHashes()
        {
            using var view = _journal.OpenView();
            return [.. ErasedKeys.ReadAll(view).Select(one => (Convert.ToHexString(one.Name), one.Expiry))
                .Order()];
        }
    }

    [Fact]
    public async Task An_imported_mark_counts_for_an_id_that_the_target_has_cached()
    {
        _journal.Apply(WriteOf("ann@example.com", 0, (1, 1, [])));
        Erase();
        var marks = await _journal.Client.QueryAsync(new ExportMarks(default), default);
        _target.Apply(new ImportEvents(After: 0, LastOffset: 2));
        var stale = new StoreSnapshot(Ann, 0, 0, default) { KnownOffset = 1 };

        // The first one adds the id, and the second one looks for its mark.
        _target.Apply(stale);
        _target.Apply(stale);
        Assert.IsType<Done>(_target.Apply(new ImportMarks(marks)));
        _target.Apply(new EndImport(LastOffset: 2));

        Assert.IsType<HistoryErased>(_target.Apply(stale));
    }

    [Fact]
    public void A_copy_keeps_the_hashes()
    {
        var keys = StoreMany(600);
        Store(Refusal(Denied));
        Erase();

        using var folder = new TempFolder();
        using (var file = new ExportFile(folder["export"]))
            new JournalCopy(new RaftRecords(_journal.Client).Export(), file, default).Run();
        new JournalCopy(ExportFile.Read(folder["export"]), new RaftRecords(_target.Client), default).Run();

        Assert.Equal(
            [UsedKey.DoneBeforeErase, UsedKey.RefusedBeforeErase, null],
            StatusIn(_target, Ann, keys[^1], Denied, Paid).Keys);
        Assert.Equal(601, _target.KindsOfKeys().Count(letter => letter == 'B'));
        Assert.Empty(_target.BrokenInvariants());
    }

    [Fact]
    public void A_copy_fails_while_an_erase_has_not_hashed_all_keys()
    {
        StoreMany(JournalLimits.DeleteKeysMax);
        _journal.Apply(new EraseWithRecipients(Ann, []));

        var failure = Assert.ThrowsAny<Exception>(() => new RaftRecords(_journal.Client).Export().ToList());

        Assert.Contains("raftakka-journal purge", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("payment-17", 1), InlineData("00112233445566778899aabbccddeeff", 0)]
    public void An_import_refuses_a_plain_key_or_a_hash_without_a_time(string hash, int seconds)
    {
        RawRecord[] records =
            [new RawLastOffset(0), new RawErasedKeys([new(hash, false, TimeSpan.FromSeconds(seconds))])];

        var failure = Assert.Throws<InvalidOperationException>(
            () => new JournalCopy(records, new RaftRecords(_target.Client), default).Run());

        Assert.Contains("Nothing was copied", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_an_import_of_the_new_level_brings_hashes()
    {
        using var groups = new Packer();
        new RawErasedKeys([new(new string('a', 32), false, TimeSpan.FromDays(1))]).WriteTo(groups);

        Assert.Null(_target.Machine.Validate(new ImportKeysWithHashes(groups.ToArray()).Encode()));
        Assert.NotNull(_target.Machine.Validate(new ImportKeys(groups.ToArray()).Encode()));
    }

    public void Dispose()
    {
        Assert.Empty(_journal.BrokenInvariants());
        _journal.Dispose();
        _target.Dispose();
    }

    private static StoredDecision Change(CommandKey key) => new(
        new DecidedCommand(key, Name("print"), Name("answer")), Events: default,
        ReminderEdit.Encode([new(ReminderAction.Cancel, new("cart/ann", "alarm"))]), Trace: default);

    private static StoredDecision Refusal(CommandKey key) => new(
        new DecidedCommand(key, Name("print"), Name("\u0001reason")), default, Array.Empty<byte>(), default);

    private static DecisionStatus StatusIn(DirectJournal journal, byte[] id, params CommandKey[] keys) =>
        journal.Client.QueryAsync(new ReadOutcomes(id, keys), default).GetAwaiter().GetResult();

    private CommandKey Generated(string text) => new(text, _journal.Now.UtcTicks + Minute);

    private StoreDecisions Write(byte[] id, params IEnumerable<StoredDecision> decisions)
    {
        using var fields = new Packer();
        foreach (var decision in decisions) decision.WriteTo(fields);
        var status = _journal.Client.QueryAsync(new ReadOutcomes(id, []) { WithNumbering = true }, default)
            .GetAwaiter().GetResult();
        return new StoreDecisions(id, status.Revision, status.Highest, fields.ToArray())
        {
            KnownOffset = status.Gaps.LastOffset,
            Retention = Minute,
            Floor = status.Numbering.Floor,
        };
    }

    private void Store(params IEnumerable<StoredDecision> decisions) =>
        Assert.IsType<Done>(_journal.Apply(Write(Ann, decisions)));

    private List<CommandKey> StoreMany(int count)
    {
        var keys = Enumerable.Range(10_000, count).Select(number => new CommandKey($"{number}")).ToList();
        foreach (var some in keys.Chunk(JournalLimits.DecisionsMax)) Store(some.Select(Change));
        return keys;
    }

    private void Erase()
    {
        var reply = _journal.Apply(new EraseWithRecipients(Ann, []));
        while (reply is EraseContinues) reply = _journal.Apply(new ContinueErasing(Ann));
    }

    // Only a write lets the time pass, even a refused one.
    private void Pass(double seconds)
    {
        _journal.Now += TimeSpan.FromSeconds(seconds);
        Assert.IsType<WriterConflict>(_journal.Apply(Write(Ann, Change(Paid)) with { Revision = 99_999 }));
    }

    private void AssertUsed(UsedKey expected, CommandKey key)
    {
        Assert.Equal(expected, Find(key));
        Assert.IsType<CommandAlreadyStored>(_journal.Apply(Write(Ann, Change(key))));
    }

    private UsedKey? Find(CommandKey key) => StatusIn(_journal, Ann, key).Keys[0];

    private int Count(char kind) => _journal.KindsOfKeys().Count(letter => letter == kind);
}
