namespace RaftAkka.Protocol.Tests.Sessions;

/// <summary>When there are too many sessions, the owner that has the most gives one up: the same one on every server.</summary>
public sealed class SessionOwnerTests
{
    private static readonly SessionToken Token = new(7, 8);

    private readonly Sized _machine = new();
    private SessionTable _table = new();
    private int _index;

    [Fact]
    public void An_owner_with_too_many_sessions_evicts_only_its_own()
    {
        var quiet = Open("10.0.0.1");   // Used least recently of all.
        var first = Open("10.0.0.9");
        OpenMany(2 * SessionTable.SessionsMax, _ => "10.0.0.9");

        Assert.Equal(SessionTable.SessionsMax, _table.Count);
        Assert.True(_table.Contains(quiet));
        Assert.False(_table.Contains(first));
    }

    [Fact]
    public void Of_owners_with_equally_many_sessions_the_least_recently_used_session_ends()
    {
        var all = OpenMany(SessionTable.SessionsMax, n => $"h{n % 100}");
        Use(all[0]);

        Open("new");

        Assert.True(_table.Contains(all[0]));
        Assert.False(_table.Contains(all[1]));
        Assert.All(all.Skip(2), session => Assert.True(_table.Contains(session)));
    }

    [Fact]
    public void The_owner_with_the_most_sessions_is_found_again_after_closures()
    {
        var greedy = OpenMany(6_000, _ => "greedy");
        var modest = OpenMany(4_000, _ => "modest");
        CloseEach(greedy.Take(5_000));
        OpenMany(5_000, n => $"h{n}");

        var last = Open("last");

        Assert.True(_table.Contains(last));
        Assert.False(_table.Contains(modest[0]));
        Assert.True(_table.Contains(greedy[5_000]));
    }

    [Fact]
    public void At_the_limit_of_bytes_the_owner_with_the_most_loses_a_session()
    {
        var quiet = Open("10.0.0.1");
        Use(quiet, bytes: 1024);
        UseEach(OpenMany(12, _ => "10.0.0.9"), SessionTable.ResultBytesMax);

        Assert.True(_table.Contains(quiet));
        Assert.InRange(_table.Count, 7, 8);
    }

    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    public void A_restored_table_evicts_the_same_sessions(int seed)
    {
        var random = new Random(seed);
        var all = OpenMany(SessionTable.SessionsMax + 50, _ => $"h{random.Next(40)}");
        UseEach(all.Where(_ => random.Next(3) == 0));

        var twin = SessionTable.Restore(new MemoryStream(Bytes(_table)));
        RegisterInBoth(twin, Samples.Draw(seed, count: 200, owners => $"h{owners.Next(60)}"));

        Assert.Equal(Bytes(_table), Bytes(twin));
    }

    private void RegisterInBoth(SessionTable twin, IEnumerable<string> owners)
    {
        foreach (var owner in owners)
        {
            var index = new LogIndex(++_index);
            _table.Register(index, Token, owner);
            twin.Register(index, Token, owner);
        }
    }

    private SessionId Open(string owner) => _table.Register(new LogIndex(++_index), Token, owner);

    private List<SessionId> OpenMany(int count, Func<int, string> owner) =>
        [.. Enumerable.Range(0, count).Select(n => Open(owner(n)))];

    private void CloseEach(IEnumerable<SessionId> sessions)
    {
        foreach (var session in sessions) _table.Close(session);
    }

    private void UseEach(IEnumerable<SessionId> sessions, int bytes = 0)
    {
        foreach (var session in sessions) Use(session, bytes);
    }

    private void Use(SessionId session, int bytes = 0)
    {
        _machine.ResultBytes = bytes;
        Assert.True(CommandBatch.TryDecode(
            CommandBatch.Encode(session, default, [new Command(new SequenceNumber(1), default)]), out var batch));
        _table.Execute(new LogIndex(++_index), batch, _machine);
    }

    private static byte[] Bytes(SessionTable table)
    {
        using var capture = table.Capture();
        var stream = new MemoryStream();
        capture.WriteTo(stream);
        return stream.ToArray();
    }

    private sealed class Sized : IStateMachine
    {
        public int ResultBytes { get; set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => new byte[ResultBytes];

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
