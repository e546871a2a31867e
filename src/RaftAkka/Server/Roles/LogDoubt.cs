using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Roles;

/// <summary>Applies the <see cref="DoubtRule"/> to this server's log and elections.</summary>
internal sealed class LogDoubt(ServerContext server, Members members)
{
    private Term _led;
    private EntryId? _leaderLast;
    private TimeSpan _nextAsk = TimeSpan.MinValue;
    private Ballot? _ballot;
    private string? _waiting;

    /// <summary>The last term whose entries this server may have lost; 0 if it has no doubt.</summary>
    public Term Term { get; private set; }

    /// <summary>
    /// The problems to report: this server may have lost entries, or an election is waiting because a voter
    /// may have.
    /// </summary>
    public IEnumerable<Problem> Problems
    {
        get
        {
            if (Term != Term.Zero)
                yield return ProblemCode.DoubtfulLog.Degraded(ServerProblems.LogInDoubt(Term));
            if (_waiting is { } election) yield return ProblemCode.ElectionWaits.Degraded(election);
        }
    }

    // The id of this class's ReadIndex request. WaitingReads uses only higher ids, so they never collide.
    private ReadId OwnRequest => new(server.Parts.Start.Incarnation);

    public void Recover(LogOpened opened)
    {
        Term = opened.Doubt;
        if (Term != Term.Zero) server.Events.LogInDoubt(ServerProblems.LogInDoubt(Term));
    }

    /// <summary>
    /// Starts a count of votes or pre-votes, and reports if the last count failed because of doubtful voters.
    /// </summary>
    public Ballot NewBallot()
    {
        var waiting = _ballot is { WaitsForDoubt: true } failed
            ? ServerProblems.ElectionWaits(failed.Doubtful, failed.Missing)
            : null;
        if (waiting is not null && waiting != _waiting) server.Events.ElectionWaits(waiting);
        _waiting = waiting;

        var last = server.State.Log.Last;
        return _ballot = new Ballot(members.Current, members.AwaitsBootstrap)
        {
            Covers = doubt => DoubtRule.Covers(doubt, last, _led),
            PresentMembers = () => members.Current,
        };
    }

    /// <summary>Call when a leader's append matches the log up to an index.</summary>
    public void OnMatched(ServerId leader, LogIndex matched)
    {
        (_ballot, _waiting) = (null, null);
        if (Term == Term.Zero || server.State.Log.Terms.TermAt(matched) is not { } term) return;

        if (DoubtRule.IsUpToDate(Term, new EntryId(term, matched), _leaderLast))
        {
            End();
        }
        else if (_leaderLast is null && server.Now >= _nextAsk)
        {
            // Ask the leader for its last index. An append might be a delayed one from before the crash, but
            // a reply with this incarnation's id cannot be.
            _nextAsk = server.Now + server.Settings.ElectionTimeoutMin;
            server.Tell(leader, new AskReadIndex(server.Header, OwnRequest));
        }
    }

    /// <summary>Call for each read index.</summary>
    public void OnReply(ReadIndexReply reply)
    {
        if (reply.Id == OwnRequest)
            _leaderLast = new EntryId(reply.Header.Term, LogIndex.Max(reply.Index, reply.LastIndex));
    }

    /// <summary>Call when this server has won an election.</summary>
    public void OnElected()
    {
        (_led, _ballot, _waiting) = (server.State.Term, null, null);
        if (Term != Term.Zero) End();
    }

    private void End()
    {
        Term = Term.Zero;
        server.Parts.Log.Tell(new EndDoubt());
        server.Events.LogDoubtEnded();
    }
}
