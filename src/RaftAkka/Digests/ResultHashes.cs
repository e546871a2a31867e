using System.Runtime.InteropServices;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Digests;

/// <summary>A machine that hashes its results itself, because it has them as objects.</summary>
internal interface IHashesResults
{
    ResultHashes Results { get; }
}

/// <summary>
/// The hashes of the command results that are not yet in a logged digest. They let a server check a replay
/// when the states cannot be compared. The machine's thread adds and removes them, and the server's thread
/// reads them.
/// </summary>
/// <remarks>
/// Results are hashed per range: successive commands whose log times fall in the same tenth of a second. So
/// all servers find the same ranges, and no snapshot has to store anything. Two hashes are compared only if
/// they cover the same range and the same member of the result. That excludes a range that a snapshot splits,
/// and a member that one release lacks.
/// </remarks>
internal sealed class ResultHashes
{
    // This many hashes take 48 KiB in the log. Beyond that, the oldest ones are dropped.
    private const int HashesMax = 3072;
    private const long RangeTicks = TimeSpan.TicksPerSecond / 10;

    private static readonly ulong[] HashOfByte =
        [.. Enumerable.Range(0, 256).Select(value => ValueHash.Mix(1, (ulong)value))];

    private readonly Lock _lock = new();
    private readonly List<(ulong Key, ulong Hash)> _members = [];
    private readonly Queue<ResultHash> _closed = new();
    private readonly Dictionary<uint, uint> _open = [];
    private (LogIndex First, LogIndex Last, long Time) _range;

    // The last index of the latest range whose hash differed from that in a logged digest.
    private LogIndex _changed;

    private IEnumerable<ResultHash> Open =>
        _open.Select(sum => new ResultHash(_range.First, _range.Last, sum.Key, sum.Value));

    /// <summary>Adds the result of a typed machine.</summary>
    public void Add(in CommittedCommand command, object? result, Type type)
    {
        try
        {
            MemberHashes.Collect(result, type, _members);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _members.Clear();   // A getter of the application fails, on all servers alike.
        }

        AddMembers(command.Index, command.Time, command.Sequence);
    }

    /// <summary>
    /// Adds serialized results. The order of their bytes is ignored, because it may come from an unordered
    /// set.
    /// </summary>
    public void Add(LogEntry entry, CommandResult[] results)
    {
        foreach (var result in results)
        {
            var hash = (ulong)result.Status;
            foreach (var value in result.Result.Span) hash += HashOfByte[value];
            _members.Add((ValueHash.Version, hash));
            AddMembers(entry.Index, entry.Time ?? default, result.Sequence);
        }
    }

    /// <summary>Call when the machine reaches the entry of a digest.</summary>
    public void OnLogged(LoggedDigest digest)
    {
        lock (_lock)
        {
            _changed = LogIndex.Max(_changed, LastChangedIn(digest));
            while (_closed.TryPeek(out var oldest) && oldest.Last <= digest.Of.Index) _closed.Dequeue();
        }
    }

    /// <summary>Call when a snapshot has replaced the state.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _closed.Clear();
            _open.Clear();
            (_range, _changed) = (default, LogIndex.Zero);
        }
    }

    /// <summary>The hashes for a digest, the oldest first.</summary>
    /// <param name="applied">An entry that the machine has applied.</param>
    public IEnumerable<ResultHash> Through(LogIndex applied)
    {
        lock (_lock) return [.. _closed.Concat(Open).Where(hash => hash.Last <= applied).TakeLast(HashesMax)];
    }

    /// <summary>
    /// Whether the result of a command after the given index differs from its hash in this digest or in an
    /// earlier one.
    /// </summary>
    public bool Contradict(LoggedDigest digest, LogIndex after)
    {
        lock (_lock) return LogIndex.Max(_changed, LastChangedIn(digest)) > after;
    }

    private LogIndex LastChangedIn(LoggedDigest digest)
    {
        var logged = digest.Results.ToLookup(hash => hash with { Hash = 0 });
        return _closed.Concat(Open)
            .LastOrDefault(own => logged[own with { Hash = 0 }].Any(hash => hash != own)).Last;
    }

    private void AddMembers(LogIndex index, DateTimeOffset time, SequenceNumber sequence)
    {
        var command = ValueHash.Mix((ulong)index.Value, (ulong)sequence.Value);
        lock (_lock)
        {
            if (_open.Count == 0 || _range.Time != time.UtcTicks / RangeTicks)
            {
                foreach (var hash in Open) _closed.Enqueue(hash);
                while (_closed.Count > HashesMax) _closed.Dequeue();
                _open.Clear();
                _range = (index, index, time.UtcTicks / RangeTicks);
            }

            _range.Last = index;
            foreach (var (key, hash) in _members)
                CollectionsMarshal.GetValueRefOrAddDefault(_open, (uint)key, out _) +=
                    (uint)ValueHash.Mix(command, hash);
        }

        _members.Clear();
    }
}
