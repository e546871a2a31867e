using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <content>
/// Long polls: queries that wait until the state machine has something new for the client, for at most <see
/// cref="ILongPolling.TimeMax"/>. The state machine knows which changes concern which poll, so a change costs nothing for the
/// others.
/// </content>
internal sealed partial class MachineHost
{
    // After this many answers, other messages run first: one change can be news for all polls.
    private const int PollsAskedMax = 1024;

    // Polls that become due together are answered together.
    private static readonly TimeSpan DueCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly WaitingPolls _polls = new();
    private ICancelable? _dueCheck;
    private bool _isAskingPolls;

    protected override void PostStop() => _dueCheck?.Cancel();

    // A client sends one poll per batch. If there are more, it repeats those without a result.
    private int OnPoll(QueuedRead read, IActorRef server)
    {
        if (_isOnPool)
        {
            // Polls need this actor's timers, which the thread pool cannot use. The request is not a long one by itself.
            _self.Tell(new AnswerQueries(LogIndex.Zero, [read], new ReadQuota(0)), server);
            return 0;
        }

        var query = Decode(read).Commands[0];
        var poll = new WaitingPoll(read, query.Sequence, Context.System.Scheduler.MonotonicClock + ILongPolling.TimeMax);
        try
        {
            poll.Poll = (_machine as ILongPolling)?.BeginPoll(query.Body, () => _polls.Wake(poll));
        }
        catch (Exception e)
        {
            return End(poll, Failed(query.Sequence, e));
        }

        if (poll.Poll is null) return End(poll, Query(query));

        _polls.Add(poll);
        if (TryAnswer(poll) is { } bytes) return bytes;

        Context.Watch(poll.From);   // So that nothing remains of a client that leaves.
        CheckDuePolls();
        return 0;
    }

    /// <summary>Call when the state has changed, and when answers can be sent again.</summary>
    private void AskWokenPolls()
    {
        if (_isOnPool || _isSuspended) return;   // From the thread pool, the actor continues here later.

        var bytes = 0L;
        for (var asked = 0; _polls.HasWoken && !_isAskingPolls; asked++)
        {
            if (_answers.IsExhausted(Self)) return;   // Continues at AnswersSent.
            if (asked == PollsAskedMax || bytes >= AnsweredBytesMax)
            {
                _isAskingPolls = true;
                Self.Tell(AskPolls.Instance);
                return;
            }

            if (_polls.TakeWoken() is { } poll) bytes += TryAnswer(poll) ?? 0;
        }
    }

    private void OnAskPolls()
    {
        _isAskingPolls = false;
        AskWokenPolls();
    }

    private void OnPollsDue()
    {
        _dueCheck = null;
        _polls.WakeDue(Context.System.Scheduler.MonotonicClock);
        AskWokenPolls();
        CheckDuePolls();
    }

    private void CheckDuePolls()
    {
        if (_dueCheck is not null || _polls.NextDue is not { } due) return;

        var delay = due - Context.System.Scheduler.MonotonicClock;
        _dueCheck = Context.System.Scheduler.TellAfter(
            delay > DueCheckInterval ? delay : DueCheckInterval, Self, PollsDue.Instance);
    }

    private void OnSessionStopped(IActorRef session)
    {
        foreach (var poll in _polls.Of(session)) Close(poll);
    }

    // Returns the size of the answer; null if the poll still waits.
    private int? TryAnswer(WaitingPoll poll)
    {
        try
        {
            ReadOnlyMemory<byte> answer;
            if (poll.IsDue) answer = poll.Poll!.Answer();
            else if (!poll.Poll!.TryAnswer(out answer)) return null;

            return End(poll, Result(poll.Sequence, answer));
        }
        catch (Exception e)
        {
            return End(poll, Failed(poll.Sequence, e));
        }
    }

    private int End(WaitingPoll poll, in CommandResult result)
    {
        Close(poll);
        poll.From.Tell(new QueriesAnswered(poll.Batch, [result], result.Result.Length, _answers), Self);
        return result.Result.Length;
    }

    // The server refuses them and returns their quota, so that their clients ask another one.
    private IReadOnlyList<QueuedRead> GiveUpPolls()
    {
        var all = _polls.All;
        foreach (var poll in all) Close(poll, returnsQuota: false);
        return [.. all.Select(poll => poll.Read)];
    }

    private void Close(WaitingPoll poll, bool returnsQuota = true)
    {
        _polls.Remove(poll);
        if (returnsQuota) poll.ReturnQuota();
        try
        {
            poll.Poll?.Dispose();
        }
        catch (Exception e)
        {
            Failed(poll.Sequence, e);   // The client has its answer. The log still names the mistake.
        }
    }

    private sealed class AskPolls
    {
        public static readonly AskPolls Instance = new();
    }

    private sealed class PollsDue
    {
        public static readonly PollsDue Instance = new();
    }
}
