using Akka.Actor;

namespace RaftAkka.Server.Archiving;

/// <summary>The keeper's requests to take or verify a full backup, one at a time.</summary>
/// <param name="fullBackups">The actor that does the work.</param>
/// <param name="pause">The time between two requests that succeed.</param>
internal sealed class FullBackupAttempts(IActorRef fullBackups, TimeSpan pause)
{
    // Each attempt may cost a snapshot and a whole upload, so each failure doubles the pause before the next.
    private const int DoublingsMax = 7;

    private object? _last;
    private int _failures;
    private TimeSpan _pausesUntil;

    public bool IsRunning { get; private set; }

    public bool HasFailed => _failures > 0;

    public bool MayBegin(TimeSpan now) => !IsRunning && now >= _pausesUntil;

    public bool WasLast(object request) => request.Equals(_last);

    public void Begin(object request)
    {
        (_last, IsRunning) = (request, true);
        fullBackups.Tell(request);
    }

    public void OnEnded(bool hasFailed, TimeSpan now)
    {
        IsRunning = false;
        _failures = hasFailed ? _failures + 1 : 0;
        _pausesUntil = now + (pause * (1 << Math.Min(_failures, DoublingsMax)));
    }

    public void ForgetFailures() => _failures = 0;
}
