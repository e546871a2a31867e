using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Keeps a server from running on the data of another kind of state machine. A leader records the kind once
/// all voters report the same one. Every message header carries the recorded kind, and each server stores it
/// when it first sees it. A server whose machine conflicts with the recorded kind throws, which stops its
/// node.
/// </summary>
/// <remarks>
/// The record is not a log entry: an entry would shift the indexes that applications see, and a server must
/// know the kind before it has a log. No consensus is needed, because all voters must agree first. A server's
/// own record overrides its peers' records. So one wrong file cannot stop a cluster, and an operator can
/// change the record one server at a time.
/// </remarks>
internal sealed class KindGuard(ServerContext server, Members members)
{
    // The latest header of each peer.
    private readonly Dictionary<ServerId, MessageHeader> _heard = [];

    private LogIndex _applied;
    private StateKind _ofSnapshot;
    private bool _hasSkippedCommand;

    /// <summary>The differences that do not stop the server.</summary>
    public IEnumerable<string> Problems
    {
        get
        {
            if (OwnProblem is { } own) yield return own;

            // A follower hears only its leader regularly, so the other reports may be outdated.
            foreach (var peer in members.Others.Where(peer => Leads || peer == server.View.Current.Leader))
                if (ProblemOf(peer, ReportOf(peer)) is { } problem) yield return problem;
        }
    }

    /// <summary>
    /// Why the data may belong to another kind of machine; null if there is no sign of that.
    /// </summary>
    public string? OwnProblem =>
        Recorded.DiffersFrom(Own) ? KindTexts.MayWrap(server.Settings, Own, Recorded)
        : !Recorded.IsKnown && _ofSnapshot.DiffersFrom(Own) ? KindTexts.SnapshotDiffers(Own, _ofSnapshot)
        : !Recorded.IsKnown && _hasSkippedCommand ? KindTexts.SkippedCommand(Own)
        : null;

    private MachineFeatures? Machine => server.Parts.Features?.Value;

    private StateKind Own => server.Kinds.Own;

    private StateKind Recorded => server.Kinds.Recorded;

    private bool IsOnDisk => Machine?.Disk is not null;

    private bool Leads => server.View.Current.Leader == server.Id;

    /// <summary>Call when the state machine exists, and before the server does anything else.</summary>
    /// <param name="found">
    /// The snapshots and the recorded kind on disk; null if the log is corrupted, so they were not opened.
    /// </param>
    public void Begin(SnapshotsOpened? found)
    {
        server.Kinds = new KindReport(
            Machine?.Kind ?? StateKind.Unknown, found?.RecordedKind ?? StateKind.Unknown);
        _ofSnapshot = KindOf(found?.Newest);
        if (Recorded.Refuses(Own, IsOnDisk))
            throw KindTexts.Refusal(server.Settings, Own, Recorded, source: "its data directory");

        Warn(OwnProblem);
    }

    /// <summary>Call before the server acts on an answer of the cluster that it wants to join.</summary>
    public void ThrowIfRefusedBy(MessageHeader peer)
    {
        if (!Recorded.IsKnown && peer.Kinds.Recorded.Refuses(Own, IsOnDisk))
            throw KindTexts.Refusal(server.Settings, Own, peer.Kinds.Recorded, source: peer.Sender.Value);
    }

    /// <summary>Call with each admitted message of a member, before the server acts on it.</summary>
    public void OnHeard(MessageHeader peer)
    {
        var before = _heard.GetValueOrDefault(peer.Sender);
        if (before?.Term == peer.Term && before.Kinds == peer.Kinds) return;

        ThrowIfRefusedBy(peer);
        _heard[peer.Sender] = peer;
        if (!Recorded.IsKnown && peer.Kinds.Recorded.IsKnown) Record(peer.Kinds.Recorded);
        if (before?.Kinds != peer.Kinds) Warn(ProblemOf(peer.Sender, peer.Kinds));
        RecordIfAgreed();
    }

    /// <summary>Call when the machine has applied entries.</summary>
    public void OnApplied(LogIndex through, StoredSnapshot? newest)
    {
        _applied = through;
        _ofSnapshot = KindOf(newest);
        if (!Recorded.IsKnown && !_hasSkippedCommand && Machine?.HasSkippedCommand == true)
        {
            _hasSkippedCommand = true;
            Warn(OwnProblem);
        }

        RecordIfAgreed();
    }

    private static StateKind KindOf(StoredSnapshot? snapshot) =>
        snapshot?.Head.Label.Kind ?? StateKind.Unknown;

    private void RecordIfAgreed()
    {
        if (Recorded.IsKnown || !Own.IsKnown || !Leads) return;

        // The wrong program may be the first to open data that has no recorded kind. So record nothing if
        // another kind has written the snapshot, or if the machine fails on the old entries or skips them.
        if (_ofSnapshot.DiffersFrom(Own) || _hasSkippedCommand) return;
        if (!ReadRule.KnowsCommitted(server.State.Log.Terms, _applied, server.State.Term)) return;

        if (members.OtherVoters.All(voter => ReportOf(voter).Own == Own)) Record(Own);
    }

    private void Record(StateKind kind)
    {
        server.Kinds = server.Kinds with { Recorded = kind };
        server.Parts.Snapshots.Tell(new RecordKind(kind));
        Warn(OwnProblem);
    }

    // Ignore a report from an earlier term, because the peer may have restarted with another program since.
    private KindReport ReportOf(ServerId peer) =>
        _heard.TryGetValue(peer, out var header) && header.Term == server.State.Term ? header.Kinds : default;

    // If both servers have the same recorded kind, report nothing here: the server that differs from the
    // record reports that itself.
    private string? ProblemOf(ServerId peer, KindReport report) =>
        report.Own.DiffersFrom(Own) && !(Recorded.IsKnown && report.Recorded == Recorded)
            ? KindTexts.PeerDiffers(Own, peer, report.Own)
            : null;

    private void Warn(string? problem)
    {
        if (problem is not null) server.Events.KindsDiffer(problem);
    }
}
