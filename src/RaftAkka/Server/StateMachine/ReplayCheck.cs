using Akka.Actor;
using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.StateMachine;

/// <summary>What a server does once it has computed the digest of a replayed state.</summary>
internal enum ReplayVerdict
{
    /// <summary>The digest was not for the present check.</summary>
    None,

    /// <summary>The state matches the logged digest, or nothing shows that it differs.</summary>
    Continue,

    /// <summary>The state differs, and an operator has accepted that.</summary>
    Accepted,
    Contradicted,
}

/// <summary>
/// Compares a state that was replayed from old entries with the digest that the log holds for it. That
/// detects a release that applies acknowledged commands differently, even if all servers run that release. If
/// the states cannot be compared, for example because their classes differ, the hashes of the results decide.
/// </summary>
/// <remarks>
/// It checks the state only at the latest known digest, because a check costs a pass over the state. Until
/// the check ends, the state must reach neither a client nor a snapshot. So after a rollback, the previous
/// release still finds the data as it left it.
/// </remarks>
internal sealed class ReplayCheck(ServerContext server)
{
    private LoggedDigest? _expected;
    private LogIndex _after;
    private AskDigest? _asked;
    private bool _knowsEarlierDigests;

    /// <summary>
    /// Call before passing entries to the machine, unless a log read for the machine is in progress.
    /// </summary>
    public void Prepare(LogIndex dispatched)
    {
        if (server.MachineHealth.IsUnchecked && IsInLog(_expected)) return;

        Cancel();
        var latest = server.State.LatestDigest;
        if (latest?.Of.Index > dispatched && IsInLog(latest)) (_expected, _after) = (latest, dispatched);
    }

    /// <summary>The last of the committed entries that the machine may get now.</summary>
    public LogIndex Limit(LogIndex dispatched, LogIndex committed)
    {
        // Hold back an application's entries until an entry of the current term is committed, because all
        // digests from before a restart precede that entry. A digest follows the entries that it describes,
        // so a server that catches up after its start could otherwise apply past each digest's index before
        // the digest arrives. If all servers have restarted, no other server would outvote a wrong state.
        _knowsEarlierDigests |= committed > dispatched && server.State.HasCommittedInTerm;
        if (!_knowsEarlierDigests && server.Kinds.Own == StateKind.Application) return dispatched;

        return _expected is null ? committed : LogIndex.Min(committed, _expected.Of.Index);
    }

    /// <summary>Call before the machine gets entries.</summary>
    public void OnDispatching()
    {
        if (_expected is null || server.MachineHealth.IsUnchecked) return;

        server.MachineHealth.IsUnchecked = true;
        server.Parts.Machine.Tell(new EndPolls());
    }

    /// <summary>Call when the machine has got the entries up to an index.</summary>
    public void OnDispatched(LogIndex through)
    {
        if (through != _expected?.Of.Index) return;

        _asked = new AskDigest(server.Header, Round: 0, through);
        server.Parts.Machine.Tell(new CaptureDigest(_asked) { RequiredFormat = _expected.Format });
    }

    /// <summary>Call when a snapshot replaces the state.</summary>
    public void Cancel() => (_expected, _asked, server.MachineHealth.IsUnchecked) = (null, null, false);

    public ReplayVerdict Judge(DigestComputed computed)
    {
        if (!ReferenceEquals(computed.Ask, _asked)) return ReplayVerdict.None;

        var (digest, index, logged) = (computed.Digest, computed.Ask.Index, _expected!);
        var isEqual = digest.HasHash
            ? digest.Hash == logged.Hash
            : !server.Parts.Features!.Value.Results.Contradict(logged, _after);
        Cancel();
        if (server.MachineHealth.Suspension is not null) return ReplayVerdict.Continue;
        if (isEqual)
        {
            if (!digest.HasHash && logged.Format != LoggedDigest.NoState)
                server.Events.Warn(
                    LogId.ReplayUnchecked,
                    $"it has found no changed result up to entry {index}, but cannot compare its state with "
                    + $"the logged digest: {digest.Problem}. If this release changes what a command does to "
                    + "the state, queries may now give other answers.");
            return ReplayVerdict.Continue;
        }

        if (index.Value > server.Settings.AcceptReplayThrough) return ReplayVerdict.Contradicted;

        server.Events.Warn(
            LogId.ReplayUnchecked,
            $"the commands up to entry {index} now give another state or other results than when they were "
            + "acknowledged, which raft.healing.accept-replay-through permits.");
        return ReplayVerdict.Accepted;
    }

    // A digest's entry is committed, so it can only be missing from the log if disks were reset.
    private bool IsInLog(LoggedDigest? digest) =>
        digest is not null && server.State.Log.Terms.Holds(digest.Of);
}
