using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Client;

/// <summary>
/// The client's long polls. Each poll waits at one server until that server has new data. A poll has no
/// deadline: if its server fails or refuses it, the client resends it, perhaps to another server.
/// </summary>
internal sealed class OpenPolls(ClientContext context, Readers readers, LocalReader local, WakeTimer timer)
{
    /// <summary>
    /// How often the client checks for polls to resend. It checks less often while all polls are waiting
    /// normally at their servers.
    /// </summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);

    // The delay after a refusal. A server at its limit of polls has room again within seconds. A server
    // without a leader soon finds one, and the client then retries at once.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Queue<ClientCall> _unsent = new();
    private readonly Dictionary<long, SentPoll> _sent = [];   // By the number of the latest try.
    private readonly List<(ClientCall Call, TimeSpan Due)> _refused = [];
    private Connection? _leader;
    private TimeSpan _nextCheck;

    public int Count => _unsent.Count + _sent.Count + _refused.Count;

    public ClientCall[] All =>
        [.. _unsent, .. _sent.Values.Select(poll => poll.Call), .. _refused.Select(refused => refused.Call)];

    public void Add(ClientCall call)
    {
        _unsent.Enqueue(call);
        context.ScheduleFlush();
    }

    /// <summary>Call when the client has found a leader. Moves the previous leader's polls to it.</summary>
    public void OnLeaderFound(Connection leader)
    {
        _leader = leader;
        Recall(poll => !IsKept(poll));
        Retry(due => true);
    }

    /// <summary>
    /// Leaves the polls at the former leader, which still answers them if it is alive. They move when the
    /// client has found the next leader.
    /// </summary>
    public void OnLeaderLost() => _leader = null;

    /// <summary>The connection to an address broke.</summary>
    public void OnDisconnected(Address remote)
    {
        var lost = _sent.Values.Select(poll => poll.At).Distinct().Where(server => server.IsAt(remote)).ToHashSet();
        if (lost.Count > 0) Recall(poll => lost.Contains(poll.At));
    }

    /// <summary>Call when the client's session actor at the server in this process has stopped.</summary>
    public void OnLocalStopped(IActorRef session)
    {
        local.OnStopped();
        timer.WakeBy(context.Now + CheckInterval);
        Recall(poll => poll.At.Session.Equals(session));
    }

    /// <summary>Sends the polls that wait for a server.</summary>
    public void Flush()
    {
        for (var left = _unsent.Count; left > 0; left--)
        {
            var call = _unsent.Dequeue();
            if (call.HasEnded || call.IsCanceled) continue;   // The caller has canceled it.

            var anyServer = readers.AnswerAllQueries || call.Consistency == ReadConsistency.Stale;
            if ((PreferredFor(call) ?? (anyServer ? readers.NextInTurn() : _leader)) is { } server)
                Send(call, server);
            else _unsent.Enqueue(call);
        }
    }

    /// <summary>Resends the polls that were refused, or whose server does not respond.</summary>
    public void OnTick()
    {
        local.KeepAlive();
        if (Count == 0 || context.Now < _nextCheck) return;

        _nextCheck = context.Now + CheckInterval;
        local.ConnectIfMissing();
        foreach (var poll in _sent.Values.Where(IsOverdue)) readers.OnSilent(poll.At.Server);
        Recall(poll => IsOverdue(poll) || (_leader is not null && !IsKept(poll)));
        Retry(due => due <= context.Now);
    }

    /// <summary>When <see cref="OnTick"/> can next have work. Call it only while there are polls.</summary>
    public TimeSpan NextTick()
    {
        var soonest = context.Now + CheckInterval;

        // Keep ticking often if some polls are unsent, or if any server may answer queries: the ticks also
        // keep the connections to those servers alive, and detect unresponsive ones.
        if (_sent.Count < Count || readers.AnswerAllQueries) return soonest;

        var due = local.NextDue;
        foreach (var poll in _sent.Values) due = WakeTimer.Earlier(due, IsKept(poll) ? poll.Due : soonest);
        return due > soonest ? due : soonest;
    }

    /// <summary>Finds and removes the poll that a reply belongs to; false for a duplicate reply.</summary>
    public bool TryTake(BatchResults results, [NotNullWhen(true)] out ClientCall? call)
    {
        call = _sent.Remove(results.Batch, out var poll) ? poll.Call : null;
        return call is not null;
    }

    /// <summary>Handles the refusal of a poll.</summary>
    /// <returns>Whether the request was a poll.</returns>
    public bool TryHandleRefusal(BatchRefused refused)
    {
        if (!_sent.Remove(refused.Batch, out var poll)) return false;

        switch (refused.Reason)
        {
            case RefusalReason.NotPermitted:
                poll.Call.Deny(refused.Facts);
                break;
            case RefusalReason.TooLarge or RefusalReason.Malformed:
                poll.Call.FailQuery($"{poll.At.Server} refused the query as {refused.Reason}: {refused.Facts}");
                break;
            case var _ when poll.WasPreferred:
                poll.At.AvoidedUntil = context.Now + RetryDelay;
                Add(poll.Call);
                break;
            case var _ when readers.AnswerAllQueries && readers.TryAvoid(poll.At, context.Now + RetryDelay):
                Add(poll.Call);
                break;
            default:
                _refused.Add((poll.Call, context.Now + RetryDelay));
                timer.WakeBy(context.Now + CheckInterval);
                break;
        }

        return true;
    }

    /// <summary>Ends all polls, because no server will ever answer them.</summary>
    public void EndAll(Action<ClientCall> end)
    {
        var all = All;
        _unsent.Clear();
        _sent.Clear();
        _refused.Clear();
        foreach (var call in all) end(call);
    }

    // Do not prefer a server that has just refused a poll. If it refuses again, the poll then waits for
    // RetryDelay instead of being resent at once.
    private Connection? PreferredFor(ClientCall call) =>
        _leader?.AvoidedUntil <= context.Now && context.Settings.PollsAtLeader?.Invoke(call.Body.Span) == true
            ? _leader
            : local.Ready;

    private bool IsOverdue(SentPoll poll) => poll.Due <= context.Now && !poll.At.IsBusy;

    private bool IsKept(SentPoll poll) => local.Is(poll.At.Session) || readers.Has(poll.At);

    private void Send(ClientCall call, Connection server)
    {
        if (!call.TryBeginSending()) return;

        var payload = CommandBatch.Encode(SessionId.None, default, [new Command(new SequenceNumber(1), call.Body)]);
        var number = context.NextRequest();
        var due = context.Now + ILongPolling.TimeMax + context.Settings.ServerTimeout;
        _sent.Add(number, new SentPoll(call, server, due, WasPreferred: server == PreferredFor(call)));
        server.Tell(new SendQueries(number, payload, call.Consistency) { IsLongPoll = true });
    }

    // Requeues the lost polls. Late replies to their earlier tries are ignored, because the reply to the next
    // try contains at least the same data.
    private void Recall(Func<SentPoll, bool> isLost)
    {
        foreach (var (number, poll) in _sent)
        {
            if (!isLost(poll)) continue;

            _sent.Remove(number);   // Allowed during the enumeration of a dictionary.
            _unsent.Enqueue(poll.Call);
        }

        if (_unsent.Count > 0) context.ScheduleFlush();
    }

    private void Retry(Predicate<TimeSpan> isDue)
    {
        foreach (var (call, due) in _refused)
            if (isDue(due)) _unsent.Enqueue(call);
        _refused.RemoveAll(refused => isDue(refused.Due));
        if (_unsent.Count > 0) context.ScheduleFlush();
    }

    private readonly record struct SentPoll(ClientCall Call, Connection At, TimeSpan Due, bool WasPreferred);
}
