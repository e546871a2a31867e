using RaftAkka.Protocol;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// The pauses between the steps of a full backup. Beside writers, it works a twentieth of the time, whether
/// the processor, the disk or the network is the limit. It pauses only after a step during or before which
/// the cluster has committed an entry, so a nearly idle cluster takes its backup at nearly full speed.
/// </summary>
/// <param name="committed">The backup's last entry.</param>
/// <param name="interval">The time between two full backups.</param>
internal sealed class BackupPace(LogIndex committed, TimeSpan interval)
{
    private const int PausePerWork = 19;

    // Or a slow target would need days. This adds at most 85 minutes to 20 GiB, and as much to read it back.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(250);

    // Longer pauses in all would make the next backup overdue.
    private TimeSpan _allowance = interval / 4;
    private LogIndex _committed = committed;
    private TimeSpan _work;

    public void OnStep(TimeSpan work) => _work = work;

    /// <summary>The pause after the last step, given the server's present commit index.</summary>
    public TimeSpan PauseAt(LogIndex commit)
    {
        var pause = commit > _committed ? PausePerWork * _work : TimeSpan.Zero;
        _committed = commit;
        if (pause > PauseMax) pause = PauseMax;
        if (pause > _allowance) pause = _allowance;
        _allowance -= pause;
        return pause;
    }
}
