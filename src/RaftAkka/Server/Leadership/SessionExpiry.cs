using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Rules;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// The leader's part in the expiry of sessions: it measures time with its heartbeats, and regularly writes it
/// to the log. All servers then expire the same sessions when they apply the entry.
/// </summary>
internal sealed class SessionExpiry(ServerContext server, Applier applier, ProposalQueue proposals)
{
    private readonly ClusterClock _clock = new(server.Settings.SessionTimeout, server.Settings.ElectionTimeoutMax, server.Now);

    /// <summary>
    /// Call when the machine has confirmed that the session exists. This check keeps clients from filling the
    /// clock's list, or the log, with sessions that do not exist.
    /// </summary>
    public void OnConfirmed(SessionEvent activity)
    {
        if (activity is SessionAlive) _clock.Renew(new LogIndex(activity.Session.Value));
        else if (proposals.BusyReason is null) Propose(EntryKind.CloseSession, new SessionClosing(activity.Session).Encode());
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        _clock.Beat(server.Now);

        // Ticks of earlier leaders may not be applied yet. After this leader's first entry, all ticks are its own.
        if (!ReadRule.KnowsCommitted(server.State.Log.Terms, applier.AppliedIndex, server.State.Term)) return;

        // Clients that cannot mark a renewal as urgent are refused now, so their leases must not age.
        // The renewals of sessions are kept for the next tick.
        if (proposals.BusyReason is not null) return;

        if (_clock.TakeDue(applier.Sessions) is { } tick) Propose(EntryKind.Clock, tick);
    }

    // There is no sender to answer. The machine's reports show when the entry is applied.
    private void Propose(EntryKind kind, byte[] payload) =>
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, kind, payload));
}
