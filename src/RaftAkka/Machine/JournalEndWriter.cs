using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Snapshots;

namespace RaftAkka.Machine;

/// <summary>
/// Writes a journal's end after the state has changed. A frozen file system blocks even a write without a
/// sync. So if the machine shares a socket's thread, the executor writes it a little later.
/// </summary>
internal sealed class JournalEndWriter(
    JournalEndFile file, MachineGate gate, IScheduler scheduler, IActorRef host)
{
    // A follower's marker is as old, because it applies with the next heartbeat.
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(50);

    private ICancelable? _timer;

    public void OnStateChanged()
    {
        if (!file.IsBehind) return;

        if (gate.SharesThreads) _timer ??= scheduler.TellAfter(Delay, host, Due.Instance);
        else file.Write();
    }

    public void OnDue()
    {
        _timer = null;
        if (file.IsBehind) gate.RunLong(file.Write);
    }

    public void Stop()
    {
        _timer?.Cancel();
        file.Write();
    }

    /// <summary>The marker is due.</summary>
    internal sealed class Due
    {
        public static readonly Due Instance = new();
    }
}
