using Akka.Actor;
using RaftAkka.Dispatch;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Keeps the time for the backups, whose other actors can hang in a call to the target. It names such a call
/// in the log and the status, and lets the server resume the compactions that have waited.
/// </summary>
internal sealed class BackupWatch(ArchivingContext context) : UntypedActor
{
    private readonly Dictionary<BackupJob, TimeSpan> _stepsBegun = [];
    private ICancelable? _timer;

    private static IScheduler Scheduler => Context.System.Scheduler;

    protected override void PreStart() => SetTimer();

    protected override void PostStop() => _timer?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StepBegun(var job): _stepsBegun[job] = Scheduler.MonotonicClock; break;
            case StepEnded(var job): _stepsBegun.Remove(job); break;
            case BackupTick tick: OnTick(tick); break;
            default: Unhandled(message); break;
        }
    }

    private void OnTick(BackupTick tick)
    {
        NameStall(BackupJob.Log, after: context.PieceInterval);
        NameStall(BackupJob.FullBackup, after: context.Health.ListingInterval);
        context.Server.Tell(tick);
        SetTimer();
    }

    private void NameStall(BackupJob job, TimeSpan after)
    {
        var now = Scheduler.MonotonicClock;
        var duration = now - _stepsBegun.GetValueOrDefault(job, now);
        if (duration > after)
            context.Fail(job, $"Its present step has waited {(long)duration.TotalSeconds} s for the target");
    }

    private void SetTimer() => _timer = Scheduler.TellAfter(context.PieceInterval, Self, new BackupTick());
}
