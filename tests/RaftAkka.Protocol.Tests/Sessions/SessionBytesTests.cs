namespace RaftAkka.Protocol.Tests.Sessions;

/// <summary>The table is bounded in bytes, not only in numbers.</summary>
public sealed class SessionBytesTests
{
    // Results of this size fill the table with 8 sessions, up to its limit exactly.
    private const int EighthOfTable = (int)(SessionTable.AllResultBytesMax / 8) - CountedPerResult;
    private const int CountedPerResult = 128;

    private readonly SessionTable _table = new();
    private readonly LargeResultMachine _machine = new();
    private int _index;

    [Fact]
    public void A_session_at_its_limit_of_result_bytes_must_acknowledge_first()
    {
        var ann = Registered();
        _machine.ResultBytes = SessionTable.ResultBytesMax - CountedPerResult - 1;
        Assert.Equal(CommandStatus.Done, Send(ann, 1));
        _machine.ResultBytes = 1;
        Assert.Equal(CommandStatus.Done, Send(ann, 2));

        Assert.Equal(CommandStatus.TooManyUnacknowledged, Send(ann, 3));
        Assert.Equal(CommandStatus.Done, Send(ann, 1));   // A retry still gets its result.
        Assert.Equal(2, _machine.Applied);

        Assert.Equal(CommandStatus.Done, Send(ann, 3, acknowledged: 1));
        Assert.Equal(3, _machine.Applied);
    }

    [Fact]
    public void The_bytes_are_still_counted_after_a_capture_and_a_restore()
    {
        var ann = Registered();
        _machine.ResultBytes = SessionTable.ResultBytesMax;
        Send(ann, 1);
        using var source = _table.Capture();
        Assert.Equal(CommandStatus.TooManyUnacknowledged, Send(ann, 2));

        var stream = new MemoryStream();
        source.WriteTo(stream);
        stream.Position = 0;

        Assert.Equal(CommandStatus.TooManyUnacknowledged, Send(ann, 2, table: SessionTable.Restore(stream)));
    }

    [Fact]
    public void An_acknowledgement_beyond_the_last_result_frees_the_bytes()
    {
        var ann = Registered();
        _machine.ResultBytes = SessionTable.ResultBytesMax;
        Send(ann, 1);

        Assert.Equal(CommandStatus.Done, Send(ann, 1001, acknowledged: 1000));
    }

    [Fact]
    public void At_the_total_limit_the_least_recently_used_session_ends()
    {
        _machine.ResultBytes = EighthOfTable;
        var sessions = Enumerable.Range(0, 8).Select(_ => Registered()).ToList();
        Assert.All(sessions, session => Assert.Equal(CommandStatus.Done, Send(session, 1)));
        Assert.Equal(8, _table.Count);
        Send(sessions[0], 1);

        var last = Registered();
        _machine.ResultBytes = 1;
        Assert.Equal(CommandStatus.Done, Send(last, 1));

        Assert.Equal(8, _table.Count);
        Assert.Equal(CommandStatus.SessionExpired, Send(sessions[1], 1));
        Assert.Equal(CommandStatus.Done, Send(sessions[0], 1));
    }

    [Fact]
    public void Small_results_count_with_the_memory_that_they_need()
    {
        // An array and a slot: a lower bound for any table.
        const int memoryPerResult = 56;
        _machine.ResultBytes = 2;
        FillNewSessions(count: 320);

        Assert.InRange(_table.Count, 100, SessionTable.AllResultBytesMax / SessionTable.ResultsMax / memoryPerResult);
    }

    [Fact]
    public void Expired_and_evicted_sessions_free_their_bytes()
    {
        _machine.ResultBytes = EighthOfTable;
        Assert.All(Enumerable.Range(0, 8), _ => Assert.Equal(CommandStatus.Done, Send(Registered(), 1)));
        Tick(1);
        Tick(1000);   // All of them expire.
        Assert.Equal(0, _table.Count);

        var (ann, bea) = (Registered(), Registered());
        Send(ann, 1);
        Send(bea, 1);

        Assert.Equal(2, _table.Count);
    }

    [Fact]
    public void A_result_above_the_total_limit_does_not_end_its_own_session()
    {
        var other = Registered();
        var ann = Registered();
        _machine.ResultBytes = (int)SessionTable.AllResultBytesMax + 1;

        Assert.Equal(CommandStatus.Done, Send(ann, 1));

        // Nor one that holds nothing, which would free nothing.
        Assert.Equal(2, _table.Count);
        Assert.Equal(CommandStatus.Done, Send(ann, 1));
        _machine.ResultBytes = 0;
        Assert.Equal(CommandStatus.Done, Send(other, 1));
    }

    [Fact]
    public void An_entry_of_the_first_release_counts_no_overhead_for_a_result()
    {
        var ann = Registered();
        _machine.ResultBytes = SessionTable.ResultBytesMax - 1;
        Assert.Equal(CommandStatus.Done, Replay(ann, 1));

        Assert.Equal(CommandStatus.TooManyUnacknowledged, Replay(ann, 2, DateTimeOffset.UnixEpoch.AddYears(56)));
        Assert.Equal(CommandStatus.Done, Replay(ann, 2));
        Assert.Equal(CommandStatus.TooManyUnacknowledged, Replay(ann, 3));
    }

    [Fact]
    public void Entries_of_the_first_release_evict_the_least_recently_used_sessions_beyond_512_MiB()
    {
        var idle = Registered();
        _machine.ResultBytes = SessionTable.ResultBytesMax;
        var full = Enumerable.Range(0, 32).Select(_ => Registered()).ToList();
        Assert.All(full, session => Assert.Equal(CommandStatus.Done, Replay(session, 1)));
        Assert.Equal(33, _table.Count);

        _machine.ResultBytes = 1;
        Replay(Registered(), 1);

        Assert.Equal((false, false, true), (_table.Contains(idle), _table.Contains(full[0]), _table.Contains(full[1])));
    }

    private CommandStatus Replay(SessionId session, long number, DateTimeOffset? time = null)
    {
        var payload = CommandBatch.Encode(session, default, [new Command(new SequenceNumber(number), default)]);
        var entry = LogEntry.Create(new EntryId(new Term(1), new LogIndex(++_index)), EntryKind.Commands, payload, time);
        Assert.True(CommandBatch.TryDecode(payload, out var batch));
        return Assert.Single(_table.Apply(entry, batch, _machine, isAwaited: true)).Status;
    }

    private void FillNewSessions(int count)
    {
        for (var n = 0; n < count; n++) Assert.Equal(CommandStatus.Done, Fill(Registered()));
    }

    private SessionId Registered() => _table.Register(new LogIndex(++_index));

    private void Tick(int time)
    {
        var bytes = ClockTick.Encode(TimeSpan.FromMilliseconds(time), TimeSpan.FromMilliseconds(10), []);
        Assert.True(ClockTick.TryDecode(bytes, out var tick));
        _table.Tick(tick);
    }

    private CommandStatus Send(SessionId session, long number, long acknowledged = 0, SessionTable? table = null) =>
        Assert.Single(Execute(table ?? _table, session, acknowledged, [number])).Status;

    // As many results as a session may have.
    private CommandStatus Fill(SessionId session) =>
        Execute(_table, session, acknowledged: 0, Enumerable.Range(1, SessionTable.ResultsMax).Select(n => (long)n))[^1].Status;

    private CommandResult[] Execute(SessionTable table, SessionId session, long acknowledged, IEnumerable<long> numbers)
    {
        var commands = numbers.Select(number => new Command(new SequenceNumber(number), default)).ToArray();
        Assert.True(CommandBatch.TryDecode(
            CommandBatch.Encode(session, new SequenceNumber(acknowledged), commands), out var batch));
        return table.Execute(new LogIndex(++_index), batch, _machine);
    }

    /// <summary>Its results share one array, so that the tests need not have the memory that they fill.</summary>
    private sealed class LargeResultMachine : IStateMachine
    {
        private byte[] _bytes = [];

        public int ResultBytes { get; set; }

        public int Applied { get; private set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            Applied++;
            if (_bytes.Length < ResultBytes) _bytes = GC.AllocateUninitializedArray<byte>(ResultBytes);
            return _bytes.AsMemory(0, ResultBytes);
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
