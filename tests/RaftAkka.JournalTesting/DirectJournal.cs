using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.JournalTesting;

/// <summary>A machine that answers a client's calls at once, without a server.</summary>
internal sealed class DirectJournal : IRaftClient, IDisposable
{
    private readonly SimulatedEngine _engine = new(new MemoryDisk());
    private readonly IWorkingCopy _state;
    private readonly List<Func<bool>> _polls = [];

    public DirectJournal()
    {
        _state = _engine.Import(new NoPairs());
        Machine = new JournalMachine { Feed = Feed };
        Machine.Open(_state);
        Client = new JournalClient(this);
    }

    public JournalMachine Machine { get; }

    public ReplicaFeed Feed { get; } = new();

    public JournalClient Client { get; }

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

    /// <summary>Runs before each query.</summary>
    public Action? BeforeQuery { get; set; }

    /// <summary>Commands of a higher feature level are refused, as a leader refuses them.</summary>
    public byte LevelOfMembers { get; set; } = byte.MaxValue;

    /// <summary>The next command of the client fails with it, and is not applied.</summary>
    public Exception? NextFailure { get; set; }

    public int Queries { get; private set; }

    public int WaitingPolls
    {
        get
        {
            lock (_polls) return _polls.Count;
        }
    }

    public static byte[] Name(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    // Akka.Persistence.Sql brings a second ToListAsync.
    public static async Task<List<T>> ListAsync<T>(IAsyncEnumerable<T> items)
    {
        var all = new List<T>();
        await foreach (var item in items) all.Add(item);
        return all;
    }

    public static WriteEvents WriteOf(
        string id, long known, params (long SequenceNr, int Bytes, string[] Tags)[] events)
    {
        using var data = new Packer();
        using var tags = new Packer();
        foreach (var next in events)
        {
            tags.Clear();
            foreach (var tag in next.Tags) tags.Text(tag);
            EventFields.Write(data, next.SequenceNr, tags.Written, new byte[next.Bytes]);
        }

        return new WriteEvents(Name(id), known, data.ToArray());
    }

    public JournalReply Apply(JournalCommand command, bool endsBatch = true) =>
        ReplyCodec.Decode(command, Apply(command.Encode(), endsBatch));

    public ReadOnlyMemory<byte> Apply(byte[] command, bool endsBatch = true)
    {
        lock (_polls)
        {
            Assert.Null(Machine.Validate(command));
            var result =
                Machine.Apply(new CommittedCommand(default, default, default, command) { Time = Now });
            if (endsBatch) EndBatch();
            return result;
        }
    }

    /// <summary>What a restart or a snapshot from the leader does to the machine.</summary>
    public void Reopen(params JournalCommand[] missed)
    {
        lock (_polls)
        {
            Machine.EndBatch(default);
            var leader = new JournalMachine();
            leader.Open(_state);
            foreach (var command in missed)
                leader.Apply(new CommittedCommand { Body = command.Encode(), Time = Now });
            leader.EndBatch(default);
            Machine.Open(_state);
            EndBatch();
        }
    }

    /// <returns>The action that restores the present state.</returns>
    public Action Backup()
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        using var all = _state.Scan([], []);
        while (all.MoveNext()) pairs.Add((all.Key.ToArray(), all.Value.ToArray()));
        return () =>
        {
            _state.DeleteRange([0], [0xFF]);
            foreach (var (key, value) in pairs) _state.Put(key, value);
            Machine.Open(_state);
        };
    }

    public List<string> Dump()
    {
        Machine.EndBatch(default);
        var pairs = new List<string>();
        using var all = _state.Scan([], []);
        while (all.MoveNext())
            pairs.Add($"{(char)all.Key[0]} {Convert.ToHexString(all.Key)} {all.Value.Length} "
                + Convert.ToHexString(all.Value[..Math.Min(all.Value.Length, 64)]));
        return pairs;
    }

    public IReadOnlyList<string> BrokenInvariants()
    {
        Machine.EndBatch(default);
        return JournalInvariants.BrokenIn(_state);
    }

    public IStateView OpenView() => _state.OpenView();

    /// <summary>Damages the state behind the machine's back.</summary>
    public void Delete(ReadOnlySpan<byte> key) => _state.Delete(key);

    /// <summary>The first letters of all keys.</summary>
    public string KindsOfKeys() => string.Concat(Dump().Select(pair => pair[0]));

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        if (NextFailure is { } failure)
        {
            NextFailure = null;
            throw failure;
        }

        return Machine.FeatureLevelOf(command.Span) <= LevelOfMembers
            ? Task.FromResult(Apply(command.ToArray()))
            : throw new CommandNotAppliedException("A member is older.") { Kind = FailureKind.Permanent };
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        BeforeQuery?.Invoke();
        lock (_polls)
        {
            Queries++;
            Machine.EndBatch(default);
            using var view = _state.OpenView();
            return Task.FromResult(
                Machine.NeedsView(query.Span) ? Machine.Query(query, view) : Machine.Query(query));
        }
    }

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        lock (_polls)
        {
            var (answered, isWoken) = (new TaskCompletionSource<ReadOnlyMemory<byte>>(
                TaskCreationOptions.RunContinuationsAsynchronously), true);
            var poll = Machine.BeginPoll(query, () => isWoken = true)!;
            if (!TryAnswer()) _polls.Add(TryAnswer);
            return answered.Task.WaitAsync(cancellationToken);

            bool TryAnswer()
            {
                if (!isWoken) return false;

                isWoken = false;
                if (!poll.TryAnswer(out var answer)) return false;

                poll.Dispose();
                return answered.TrySetResult(answer);
            }
        }
    }

    public void Dispose()
    {
        _state.Dispose();
        _engine.Dispose();
    }

    private void EndBatch()
    {
        Machine.EndBatch(default);
        _polls.RemoveAll(tryAnswer => tryAnswer());
    }

    private sealed class NoPairs : IStateCursor
    {
        public ReadOnlySpan<byte> Key => [];

        public ReadOnlySpan<byte> Value => [];

        public bool MoveNext() => false;

        public void Dispose()
        {
        }
    }
}
