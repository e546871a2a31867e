using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>
/// Sends one request about the members to the leader. A change is safe to repeat, so the actor tries until a leader
/// answers or the call times out. Without a leader to try, it asks all servers at once, so that a dead one costs no time.
/// </summary>
internal sealed class MembershipRequest(
    MembersCall call, RaftClientSettings settings, IServers servers, IReadOnlyList<string> addresses)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);

    private readonly LeaderHints _hints = new(addresses);
    private readonly Dictionary<ServerId, string> _refusals = [];   // Permanent ones.
    private string? _lastRefusal;
    private long _try;
    private string? _next;     // The address for the next try; null if the actor has to search.
    private string? _sentTo;   // Null during a search.
    private bool _isTransferred;
    private MembersChanged? _changed;
    private bool _mayBeUnderWay;   // A try had no answer. If the next try finds a change in progress, it may be this one.

    private bool OnlyAsks => _isTransferred || (call.Changes.Count == 0 && !call.IsTransfer);

    private bool HasTimeForAnotherTry => TimeLeft > settings.ServerTimeout || TimeLeft > call.Timeout / 2;

    public static Props Props(
        MembersCall call, RaftClientSettings settings, IServers servers, IReadOnlyList<string> addresses) =>
        Akka.Actor.Props.Create(() => new MembershipRequest(call, settings, servers, addresses));

    protected override void Begin()
    {
        Context.System.EventStream.Subscribe(Self, typeof(AliasFound));
        Send();
    }

    protected override void OnStopped()
    {
        Context.System.EventStream.Unsubscribe(Self);
        EndWithoutAnswer("The client was stopped before a leader answered");
    }

    protected override void OnDeadline() => EndWithoutAnswer(
        $"No leader answered within {Seconds} ({_lastRefusal ?? _hints.Explain(Host.Dials, settings)})");

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case MembersReport report: OnReport(report); break;
            case MembersChanged changed: OnChanged(changed); break;
            case MembersNotChanged refused when refused.Id == _try: OnNotChanged(refused); break;
            case LeadershipTransferred: OnTransferred(); break;
            case LeadershipNotTransferred refused when refused.Id == _try: OnNotTransferred(refused); break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: OnRefused(refused); break;
            case AliasFound found when _sentTo is null || found.Alias == _sentTo: SendLater(); break;   // It reached no server.
            case AliasFound: break;
            case MembersNotChanged or LeadershipNotTransferred: break;   // Answers to an earlier try.
            default: Unhandled(message); break;
        }
    }

    private void Send()
    {
        if (!call.TryBeginSending()) return;   // Canceled.

        _try++;
        var target = _hints.Addresses is [var only] ? only : _next;
        (_sentTo, _next) = (target is null ? null : Host.Aliases.Resolve(target), null);
        object request = OnlyAsks || target is null ? new AskMembers(settings.Cluster, settings.Group)
            : call.IsTransfer ? new TransferLeadership(settings.Cluster, settings.Group, _try, call.Target)
            : new ChangeMembership(settings.Cluster, settings.Group, _try, call.Changes);
        foreach (var address in target is null ? _hints.Addresses : [target]) Send(address, request);
        RetryAfter(settings.ServerTimeout, OnSilence);
    }

    private void OnReport(MembersReport report)
    {
        if (!OnlyAsks && _sentTo is not null) return;   // A late answer to the search.

        var isLeader = report.View.Leader == report.Server && report.Members.Find(report.Server) is not null;
        if (isLeader && OnlyAsks) OnLeadersReport(report.View, ClusterMember.Of(report));
        else TryLeaderOf(report.View);
    }

    private void OnLeadersReport(ClusterView view, ClusterMembers members)
    {
        if (call.Awaited is not { } awaited)
        {
            call.Complete(members);
        }
        else if (members.Find(awaited) is not { } member)
        {
            call.Fail(new MembersNotChangedException(
                MembershipRefusal.NotMember, $"'{awaited}' is not a member of the cluster: it was not added, or was removed."));
        }
        else if (member.Role == MemberRole.Voter ? members.IsSettled : member is { Role: MemberRole.Replica, Behind: 0 })
        {
            call.Complete(members);
        }
        else
        {
            call.Progress?.Report(member);
            ExtendDeadline();
            LearnFrom(view);
            RetryAfter(ProgressInterval, Send);
        }
    }

    // A leader that is removed transfers leadership: the cluster needs it until another server leads.
    private void OnChanged(MembersChanged changed)
    {
        _changed = changed;
        if (changed.Members.Find(changed.Leader) is null) OnTransferred();
        else call.Complete(ClusterMember.Of(changed));
    }

    private void OnNotChanged(MembersNotChanged refused)
    {
        switch (refused.Reason)
        {
            case null:
                _mayBeUnderWay = true;   // The server does not lead; or it has lost leadership after it accepted the change.
                TryLeaderOf(refused.View);
                break;

            case MembershipRefusal.NoQuorumLeft when HasTimeForAnotherTry:   // A voter may be restarting.
            case MembershipRefusal.NoOwnTermCommit:
            case MembershipRefusal.ChangeUnderWay when _mayBeUnderWay:
                TryLeaderOf(refused.View);
                _lastRefusal = refused.Facts;
                break;
            case MembershipRefusal.Unknown:
                call.Fail(new OutcomeUnknownException(
                    $"The leader answered with a reason that this release does not know ({refused.Facts}): the change may have "
                    + "been made, or may still be made. Look at the members, and update the client."));
                break;
            default:
                call.Fail(new MembersNotChangedException(refused.Reason, $"Nothing was changed: {refused.Facts}."));
                break;
        }
    }

    // An election decides which server leads now, so the actor asks for the members once more.
    private void OnTransferred()
    {
        _isTransferred = true;
        SendLater();
    }

    private void OnNotTransferred(LeadershipNotTransferred refused)
    {
        if (call.Target is { } target && refused.View.Leader == refused.View.Resolve(target)) OnTransferred();
        else if (refused.Facts.Length == 0) TryLeaderOf(refused.View);
        else call.Refuse($"Leadership was not transferred: {refused.Facts}.");
    }

    private void OnRefused(ClientRefused refused)
    {
        _lastRefusal = refused.Reason;
        if (refused.IsFinal) _refusals[refused.Server] = refused.Reason;
        if (_refusals.Count < _hints.Addresses.Count) SendLater();
        else call.Refuse(refused.Reason);
    }

    private void OnSilence()
    {
        if (_sentTo is not null && Host.BusyLinks.Contains(settings.ServerSystem, _sentTo))
        {
            RetryAfter(settings.ServerTimeout, OnSilence);
            return;
        }

        _mayBeUnderWay |= _sentTo is not null;
        Send();
    }

    // A server that does not lead may know the leader and its address.
    private void TryLeaderOf(ClusterView view)
    {
        LearnFrom(view);
        SendLater();
    }

    private void LearnFrom(ClusterView view)
    {
        _hints.LearnFrom(view);
        (_next, _lastRefusal) = (_hints.Leader?.Address ?? _next, null);
    }

    private void SendLater() => RetryAfter(RetryDelay, Send);

    private void EndWithoutAnswer(string what)
    {
        if (_changed is not null) call.Complete(ClusterMember.Of(_changed));   // The change is made, though no new leader is known.
        else if (_isTransferred)
            call.Fail(new OutcomeUnknownException($"Leadership was transferred, but the new leader is unknown. {what}."));
        else if (call.IsTransfer)
            call.Fail(new OutcomeUnknownException(
                $"{what}: leadership may have been transferred, or may still be. Look at the members; it is safe to ask again."));
        else if (call.Changes.Count == 0) call.Refuse($"{what}.");
        else
            call.Fail(new OutcomeUnknownException(
                $"{what}: the change may have been made, or may still be made. Look at the members; it is safe to ask again."));
    }
}
