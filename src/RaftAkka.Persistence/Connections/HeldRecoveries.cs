using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Keeps the requests of recoveries from the plugins until the journal has answered once. They wait ahead of
/// Akka's circuit breakers and of the client, so none of those timeouts runs yet. Thread-safe.
/// </summary>
internal sealed class HeldRecoveries(ILoggingAdapter log)
{
    private readonly Queue<(IActorRef Plugin, object Request, IActorRef Sender)> _held = new();
    private volatile bool _isReleased;

    public bool IsEmpty
    {
        get
        {
            lock (_held) return _held.Count == 0;
        }
    }

    /// <returns>False after the release. Otherwise the plugin gets the request again then.</returns>
    public bool TryHold(IActorRef plugin, object request, IActorRef sender)
    {
        if (_isReleased) return false;

        lock (_held)
        {
            if (_isReleased) return false;

            if (_held.Count == 0)
                log.Info(
                    LogId.RecoveriesWait,
                    "Persistent actors wait to recover until the journal has answered this process once.");
            _held.Enqueue((plugin, request, sender));
            return true;
        }
    }

    public void Release()
    {
        lock (_held)
        {
            if (_held.Count > 0) log.Info(LogId.RecoveriesResumed, "The waiting recoveries continue.");
            while (_held.TryDequeue(out var next)) next.Plugin.Tell(next.Request, next.Sender);
            _isReleased = true;
        }
    }
}
