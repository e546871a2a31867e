using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <summary>
/// Long polls: queries that wait until the state machine has something new for the client, for at most <see
/// cref="ILongPolling.TimeMax"/>. The state machine knows which changes concern which poll, so a change costs
/// nothing for the others.
/// </summary>
internal sealed class Subscriptions(ILongPolling? machine, IActorContext host, QueryAnswers answers)
{
    // After this many answers, other messages run first: one change can be news for all polls.
    private const int PollsPerTurnMax = 1024;

    // Polls that become due together are answered together.
    private static readonly TimeSpan DueCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly WaitingPolls _polls = new();
    private ICancelable? _dueCheck;
    private bool _continuesLater;
    private bool _lacksLeader;

    private TimeSpan Now => host.System.Scheduler.MonotonicClock;

    /// <summary>Answers a poll, or lets it wait.</summary>
    /// <param name="open">The request.</param>
    /// <param name="query">Its query.</param>
    /// <param name="server">Refuses the request if it cannot wait here.</param>
    /// <param name="bytes">The size of the answer, if there is one already.</param>
    /// <returns>False if the query cannot wait, and is an ordinary one.</returns>
    public bool TryBegin(in OpenRead open, in Command query, IActorRef server, out int bytes)
    {
        bytes = 0;
        var poll = new WaitingPoll(open, query.Sequence, Now + ILongPolling.TimeMax);
        try
        {
            poll.Poll = machine?.BeginPoll(query.Body, () => _polls.Wake(poll));
        }
        catch (Exception e)
        {
            bytes = End(poll, answers.Failed(query.Sequence, e));
            return true;
        }

        if (poll.Poll is null) return false;

        _polls.Add(poll);
        bytes = Ask(poll);
        if (poll.Place is null) return true;

        if (_lacksLeader)
        {
            Close(poll);
            server.Tell(new ClientsNotServed([], [open.Read]));
            return true;
        }

        host.Watch(poll.From);   // So that nothing remains of a client that leaves.
        ScheduleDueCheck();
        return true;
    }

    /// <summary>Call when the state has changed, and when answers can be sent again.</summary>
    public void AskWoken()
    {
        var bytes = 0L;
        for (var asked = 0; _polls.HasWoken && !_continuesLater && !answers.MustPause(); asked++)
        {
            if (asked == PollsPerTurnMax || bytes >= QueryAnswers.BytesPerTurnMax)
            {
                _continuesLater = true;
                host.Self.Tell(AskPolls.Instance);
                return;
            }

            if (_polls.TakeWoken() is { } poll) bytes += Ask(poll);
        }
    }

    /// <summary>No poll waits at a server without a leader: it may be cut off, or removed for good.</summary>
    public void OnLeaderKnown(bool isKnown)
    {
        _lacksLeader = !isKnown;
        if (_lacksLeader) AnswerAll();
    }

    /// <summary>Ends the time of all polls, so that their clients take their progress elsewhere.</summary>
    public void AnswerAll()
    {
        _polls.WakeDue(TimeSpan.MaxValue);
        AskWoken();
    }

    public void OnAskPolls()
    {
        _continuesLater = false;
        AskWoken();
    }

    public void OnPollsDue()
    {
        _dueCheck = null;
        _polls.WakeDue(Now);
        AskWoken();
        ScheduleDueCheck();
    }

    public void OnSessionStopped(IActorRef session)
    {
        foreach (var poll in _polls.Of(session))
        {
            Close(poll);
            poll.Open.ReturnQuota();
        }
    }

    /// <summary>Gives up all polls. The server refuses them, so that their clients ask another one.</summary>
    public IReadOnlyList<QueuedRead> GiveUp()
    {
        var all = _polls.All;
        foreach (var poll in all) Close(poll);
        return [.. all.Select(poll => poll.Open.Read)];
    }

    public void Stop() => _dueCheck?.Cancel();

    private void ScheduleDueCheck()
    {
        if (_dueCheck is not null || _polls.NextDue is not { } due) return;

        var delay = due - Now;
        _dueCheck = host.System.Scheduler.TellAfter(
            delay > DueCheckInterval ? delay : DueCheckInterval, host.Self, PollsDue.Instance);
    }

    // Returns the size of the answer; 0 if the poll still waits.
    private int Ask(WaitingPoll poll)
    {
        ReadOnlyMemory<byte> answer;
        try
        {
            if (poll.IsDue) answer = poll.Poll!.Answer();
            else if (!poll.Poll!.TryAnswer(out answer)) return 0;
        }
        catch (Exception e)
        {
            return End(poll, answers.Failed(poll.Sequence, e));
        }

        return End(poll, QueryAnswers.Result(poll.Sequence, answer));
    }

    private int End(WaitingPoll poll, in CommandResult result)
    {
        Close(poll);
        return answers.Send(poll.Open, [result], result.Result.Length);
    }

    private void Close(WaitingPoll poll)
    {
        _polls.Remove(poll);
        try
        {
            poll.Poll?.Dispose();
        }
        catch (Exception e)
        {
            answers.Failed(poll.Sequence, e);   // The client has its answer. The log still names the mistake.
        }
    }

    /// <summary>More polls were woken than one turn answers.</summary>
    internal sealed class AskPolls
    {
        public static readonly AskPolls Instance = new();
    }

    /// <summary>The time of the oldest poll is over.</summary>
    internal sealed class PollsDue
    {
        public static readonly PollsDue Instance = new();
    }
}
