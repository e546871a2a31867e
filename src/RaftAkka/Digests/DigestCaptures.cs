using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.UserCode;

namespace RaftAkka.Digests;

/// <summary>
/// Captures a state machine's state for digests, one capture at a time. If the machine has no canonical
/// digest format, the capture is a snapshot, and a machine never has two snapshots open at once.
/// </summary>
/// <param name="machine">The state machine.</param>
/// <param name="canonical">Its canonical format; null if it has none.</param>
/// <param name="host">The actor that runs the machine.</param>
internal sealed class DigestCaptures(IStateMachine machine, IStateDigest? canonical, IActorContext host)
{
    private (IActorRef Server, bool IsSnapshot)? _running;
    private Action? _waiting;

    /// <param name="capture">The server's request.</param>
    /// <param name="server">Gets the <see cref="DigestComputed"/>.</param>
    /// <param name="applied">The last entry in the state; null if the machine is suspended.</param>
    /// <param name="writesSnapshot">Whether a snapshot of the machine is being written.</param>
    public void Begin(CaptureDigest capture, IActorRef server, LogIndex? applied, bool writesSnapshot)
    {
        var ask = capture.Ask;
        if (capture.RequiredFormat is not null && _running is not null)
        {
            // Retry with a message instead of a direct call, because a restore may be using the machine by
            // then.
            var self = host.Self;
            _waiting += () => self.Tell(capture, server);
            return;
        }

        var refusal = applied switch
        {
            null => Digest.None("its state machine is suspended"),
            _ when applied != ask.Index => Digest.NotNow("it had applied later entries already"),
            _ when _running is not null => Digest.NotNow("it is still computing an earlier digest"),
            _ => TryCapture(capture, server, writesSnapshot),
        };
        if (refusal is not null) server.Tell(new DigestComputed(ask, refusal));
    }

    public void OnComputed(DigestComputed computed)
    {
        _running?.Server.Tell(computed);
        var waiting = _waiting;
        (_running, _waiting) = (null, null);
        waiting?.Invoke();
    }

    /// <summary>
    /// Runs a snapshot capture now or, if a digest is using a snapshot, when that digest is done.
    /// </summary>
    public void WhenSnapshotIsFree(Action capture)
    {
        if (_running is { IsSnapshot: true }) _waiting += capture;
        else capture();
    }

    /// <returns>Why there will be no digest; null if it is being computed.</returns>
    private Digest? TryCapture(CaptureDigest capture, IActorRef server, bool writesSnapshot)
    {
        var (ask, since) = (capture.Ask, host.System.Scheduler.MonotonicClock);
        HashState job;
        try
        {
            if (capture.RequiredFormat is { } required && required != CanonicalFormat)
                return Digest.None("this release has another class of state, or another format of digests");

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

    private string? CanonicalFormat =>
        canonical?.DigestFormat is { } name ? DigestStream.HashOfFormat(name, isCanonical: true) : null;

    // Without a canonical format, the build's id serves as the format, because another build of the machine
    // may write different bytes for the same state.
    private string Build => machine.GetType().Module.ModuleVersionId.ToString();
}
