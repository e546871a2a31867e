using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.UserCode;

namespace RaftAkka.Digests;

/// <summary>
/// Captures the state of a machine for digests, one at a time. Without a canonical format, the capture is a
/// snapshot, and a machine never has two of those at once.
/// </summary>
/// <param name="machine">The state machine.</param>
/// <param name="canonical">Its canonical format; null if it has none.</param>
/// <param name="host">The actor that runs the machine.</param>
internal sealed class DigestCaptures(IStateMachine machine, IStateDigest? canonical, IActorContext host)
{
    private (IActorRef Server, bool IsSnapshot)? _running;
    private Action? _waitingSnapshot;

    /// <param name="ask">The leader's request.</param>
    /// <param name="server">Gets the <see cref="DigestComputed"/>.</param>
    /// <param name="applied">The last entry in the state; null if the machine is suspended.</param>
    /// <param name="writesSnapshot">Whether a snapshot of the machine is being written.</param>
    public void Begin(AskDigest ask, IActorRef server, LogIndex? applied, bool writesSnapshot)
    {
        var refusal = applied switch
        {
            null => Digest.None("its state machine is suspended"),
            _ when applied != ask.Index => Digest.NotNow("it had applied later entries already"),
            _ when _running is not null => Digest.NotNow("it is still computing an earlier digest"),
            _ => TryCapture(ask, server, writesSnapshot),
        };
        if (refusal is not null) server.Tell(new DigestComputed(ask, refusal));
    }

    public void OnComputed(DigestComputed computed)
    {
        _running?.Server.Tell(computed);
        var waiting = _waitingSnapshot;
        (_running, _waitingSnapshot) = (null, null);
        waiting?.Invoke();
    }

    /// <summary>Captures a snapshot now, or when the digest no longer holds one.</summary>
    public void WhenSnapshotIsFree(Action capture)
    {
        if (_running is { IsSnapshot: true }) _waitingSnapshot += capture;
        else capture();
    }

    /// <returns>Why there will be no digest; null if it is being computed.</returns>
    private Digest? TryCapture(AskDigest ask, IActorRef server, bool writesSnapshot)
    {
        var since = host.System.Scheduler.MonotonicClock;
        HashState job;
        try
        {
            if (canonical?.DigestFormat is { } format)
                job = new HashState(ask, canonical.CaptureDigest(), format, IsCanonical: true, since);
            else if (writesSnapshot)
                return Digest.NotNow("it is writing a snapshot");
            else
                job = new HashState(ask, machine.CaptureSnapshot(), Build, IsCanonical: false, since);
        }
        catch (Exception e)
        {
            return Digest.None($"its state machine could not capture its state ({UserFailure.Describe(e)})");
        }

        _running = (server, !job.IsCanonical);
        host.ActorOf(DigestWorker.Props).Tell(job);
        return null;
    }

    // Any other build of the machine may write other bytes for the same state.
    private string Build => machine.GetType().Module.ModuleVersionId.ToString();
}
