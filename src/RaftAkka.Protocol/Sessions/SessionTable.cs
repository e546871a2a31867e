using RaftAkka.Protocol.Entries;

namespace RaftAkka.Protocol.Sessions;

/// <summary>
/// The replicated table of client sessions, which ensures that a repeated command is applied only once
/// (dissertation §6.3). Only log entries change it, so it is the same on every server. Its limits are
/// constants, because different settings would lead to different tables.
/// </summary>
internal sealed partial class SessionTable
{
    /// <summary>
    /// The maximum number of sessions. Beyond it, a new session replaces the least recently used session of
    /// the owner with the most sessions. So an owner with many sessions replaces its own.
    /// </summary>
    public const int SessionsMax = 10_000;

    /// <summary>The maximum number of unacknowledged results per session.</summary>
    public const int ResultsMax = 8192;

    /// <summary>
    /// The size of a session's unacknowledged results, 16 MiB, at which no further commands are applied. Each
    /// result counts with 128 bytes for its place in the table. The last result may exceed the limit, because
    /// its size is only known afterwards.
    /// </summary>
    public const int ResultBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The maximum size of the results of all sessions: 128 MiB, counted as for one session. Beyond it,
    /// sessions with results are removed: the least recently used session of the owner with the most bytes,
    /// except the one whose command is being applied. An idle client does not notice: its next command gets a
    /// new session.
    /// </summary>
    public const long AllResultBytesMax = 128L * 1024 * 1024;

    private const long FirstReleaseAllResultBytesMax = 512L * 1024 * 1024;

    // By the index of the entry that registered the session.
    private readonly Dictionary<long, LinkedListNode<Place>> _sessions = [];
    private readonly SessionOwners _owners = new();

    // The least recently used session first, which is also the longest inactive one.
    private readonly LinkedList<Place> _byUse = new();

    private long _resultBytes;

    // Sessions with this writer may be changed in place. A capture replaces the writer, so that all sessions
    // are copied before their next change.
    private object _writer = new();

    /// <summary>The number of sessions.</summary>
    public int Count => _sessions.Count;

    /// <summary>The cluster time of the last <see cref="Tick"/>.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>Registers a session.</summary>
    /// <param name="index">The index of the entry with the registration.</param>
    /// <param name="token">The client's token; none in a log from before tokens existed.</param>
    /// <param name="owner">The client's host; empty if it is unknown.</param>
    /// <returns>The session's id: the index and the token.</returns>
    public SessionId Register(LogIndex index, SessionToken token = default, string owner = "")
    {
        if (_sessions.Count == SessionsMax) Remove(LeastRecentlyUsedOfGreatestOwner());

        var id = new SessionId(index.Value, token);
        Add(new Place(
            new Session(id, _owners.Add(owner), _writer, acknowledged: default, new PendingResults()), LastActive: null));
        return id;
    }

    /// <summary>Closes a session. Has no effect if there is none with this index and token.</summary>
    /// <param name="session">The session.</param>
    public void Close(SessionId session)
    {
        if (Find(session) is { } node) Remove(node);
    }

    /// <summary>Whether there is a session with this index and token.</summary>
    /// <param name="session">The session.</param>
    public bool Contains(SessionId session) => Find(session) is not null;

    /// <summary>Applies the new commands of a batch, and finds the results of the others.</summary>
    /// <param name="index">The batch's log entry.</param>
    /// <param name="batch">The commands.</param>
    /// <param name="machine">The state machine that applies them.</param>
    /// <param name="time">The time of the batch's log entry.</param>
    /// <returns>The results of all commands, in order.</returns>
    public CommandResult[] Execute(LogIndex index, CommandBatch batch, IStateMachine machine, DateTimeOffset? time = null)
    {
        ArgumentNullException.ThrowIfNull(batch);

        var results = new CommandResult[batch.Count];
        Execute(batch, machine, SharedFields(index, batch, time), results);
        return results;
    }

    /// <summary>
    /// Applies a batch for which no client waits on this server, as on every server except the leader. The
    /// results are kept nevertheless, because this server may become the leader.
    /// </summary>
    /// <inheritdoc cref="Execute(LogIndex, CommandBatch, IStateMachine, DateTimeOffset?)"/>
    public void ExecuteUnanswered(LogIndex index, CommandBatch batch, IStateMachine machine, DateTimeOffset? time = null)
    {
        ArgumentNullException.ThrowIfNull(batch);
        Execute(batch, machine, SharedFields(index, batch, time), results: null);
    }

    /// <summary>
    /// Applies the batch of a log entry with the limits of the release that logged it, so that a replay has
    /// the effects that were reported to clients. Only the first release (commit aed9852) logged batches with
    /// neither a time nor a token.
    /// </summary>
    /// <returns>The results of all commands, in order; none unless <paramref name="isAwaited"/>.</returns>
    internal CommandResult[] Apply(LogEntry entry, CommandBatch batch, IStateMachine machine, bool isAwaited)
    {
        var shared = SharedFields(entry.Index, batch, entry.Time) with
        {
            IsFromFirstRelease = entry.Time is null && batch.Session.Token == SessionToken.None,
        };
        var results = isAwaited ? new CommandResult[batch.Count] : null;
        Execute(batch, machine, shared, results);
        return results ?? [];
    }

    // What all commands of a batch have in common.
    private static CommittedCommand SharedFields(LogIndex index, CommandBatch batch, DateTimeOffset? time) =>
        new() { Index = index, Session = batch.Session, Time = time ?? default, FeatureLevel = batch.FeatureLevel };

    private void Execute(
        CommandBatch batch, IStateMachine machine, in CommittedCommand shared, CommandResult[]? results)
    {
        ArgumentNullException.ThrowIfNull(machine);

        var next = 0;
        if (Find(batch.Session) is not { } node)
        {
            if (results is null) return;
            foreach (var command in batch.OneByOne())
                results[next++] = new CommandResult(command.Sequence, CommandStatus.SessionExpired, default);
            return;
        }

        var session = node.Value.Session.WritableBy(_writer);
        node.ValueRef.Session = session;
        Use(node);

        var before = session.Results.Bytes;
        session.Acknowledge(batch.Acknowledged);
        session.Results.Reserve(Math.Min(batch.Count, ResultsMax - session.Results.Count));
        foreach (var command in batch.OneByOne())
        {
            var result = session.Execute(command, machine, shared);
            if (results is not null) results[next++] = result;
        }

        session.Results.TrimExcess();
        CountBytes(session.Owner, session.Results.Bytes - before);
        while (NextToEvict(except: node, shared.IsFromFirstRelease) is { } other) Remove(other);
    }

    private LinkedListNode<Place>? NextToEvict(LinkedListNode<Place> except, bool asFirstRelease)
    {
        if (_resultBytes <= AllResultBytesMax) return null;
        if (!asFirstRelease) return LeastRecentlyUsedOfLargestOwner(except);

        var isFull = _resultBytes > FirstReleaseAllResultBytesMax
            && _byUse.Sum(place => place.Session.Results.PayloadBytes) > FirstReleaseAllResultBytesMax;
        return isFull && _byUse.First != except ? _byUse.First : null;
    }

    /// <summary>
    /// Advances the cluster time. Sessions that were used since the last tick, or are renewed by this one,
    /// count as active until now. Sessions that have been inactive for longer than the timeout expire. The
    /// time never decreases, and renewing an unknown session has no effect.
    /// </summary>
    /// <param name="tick">The tick in the log.</param>
    /// <returns>The number of expired sessions.</returns>
    public int Tick(ClockTick tick)
    {
        ArgumentNullException.ThrowIfNull(tick);

        if (tick.Time > Time) Time = tick.Time;
        foreach (var index in tick.Renewed)
            if (_sessions.TryGetValue(index.Value, out var renewed)) Use(renewed);

        // The sessions used since the last tick are at the end of the list, because Use moves them there.
        for (var node = _byUse.Last; node is { Value.LastActive: null }; node = node.Previous)
            node.ValueRef.LastActive = Time;

        var count = Count;
        while (_byUse.First is { } oldest && Time - oldest.Value.LastActive > tick.SessionTimeout) Remove(oldest);
        return count - Count;
    }

    private void Use(LinkedListNode<Place> node)
    {
        node.ValueRef.LastActive = null;
        _byUse.Remove(node);
        _byUse.AddLast(node);
    }

    private LinkedListNode<Place>? Find(SessionId id) =>
        _sessions.TryGetValue(id.Value, out var node) && node.ValueRef.Session.Id.Token == id.Token ? node : null;

    private bool Add(Place place)
    {
        var (id, owner) = (place.Session.Id, place.Session.Owner);
        if (!_sessions.TryAdd(id.Value, _byUse.AddLast(place))) return false;

        CountBytes(owner, place.Session.Results.Bytes);
        return true;
    }

    private void Remove(LinkedListNode<Place> node)
    {
        var session = node.Value.Session;
        CountBytes(session.Owner, -session.Results.Bytes);
        _owners.Remove(session.Owner);
        _sessions.Remove(session.Id.Value);
        _byUse.Remove(node);
    }

    private void CountBytes(SessionOwner owner, long bytes)
    {
        _resultBytes += bytes;
        owner.ResultBytes += bytes;
    }

    // Among owners tied for the most sessions, picks the one with the least recently used session. The order
    // of use is the same on all servers, even after a restore from a snapshot.
    private LinkedListNode<Place> LeastRecentlyUsedOfGreatestOwner()
    {
        var node = _byUse.First!;
        while (node.ValueRef.Session.Owner.Sessions < _owners.MostSessions) node = node.Next!;
        return node;
    }

    private LinkedListNode<Place>? LeastRecentlyUsedOfLargestOwner(LinkedListNode<Place> except)
    {
        var (largest, most) = ((LinkedListNode<Place>?)null, 0L);
        for (var node = _byUse.First; node is not null; node = node.Next)
        {
            var session = node.ValueRef.Session;
            if (node == except || session.Results.Bytes == 0 || session.Owner.ResultBytes <= most) continue;
            (largest, most) = (node, session.Owner.ResultBytes);
        }

        return largest;
    }

    /// <summary>A session with the data that ticks change, so that a tick need not copy a captured session.</summary>
    /// <param name="Session">The session.</param>
    /// <param name="LastActive">The time until which it was active; null if it was used after the last tick.</param>
    private record struct Place(Session Session, TimeSpan? LastActive);
}
