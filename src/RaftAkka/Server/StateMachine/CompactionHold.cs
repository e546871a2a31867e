using RaftAkka.Protocol;
using RaftAkka.Server.State;

namespace RaftAkka.Server.StateMachine;

/// <summary>
/// Keeps the entries that the backup target may lack from being compacted, for a limited time. Followers keep
/// them, too, because the next leader continues the backups from its own log. A follower seldom looks at the
/// target, so it mostly waits for the whole time, in which a sound target gets the entries.
/// </summary>
internal sealed class CompactionHold(ServerContext server, ILogArchive? archive)
{
    private readonly List<(LogIndex Base, TimeSpan Since)> _waiting = [];
    private LogIndex _released;

    /// <summary>Null without a backup target.</summary>
    public ILogArchive? Archive => archive;

    /// <summary>How far the newest snapshot lets the log be compacted.</summary>
    public LogIndex Wanted { get; set; }

    /// <summary>The same for a full disk, which keeps nothing for followers or backups.</summary>
    public LogIndex WantedIfFull { get; set; }

    // A log that crowds its disk would make the server refuse writes.
    private bool IsDiskTight => server.Parts.Meter?.Last is { } usage && usage.Log > usage.Free / 2;

    /// <summary>How far a compaction may go now. The wait for the rest begins with the first call.</summary>
    public LogIndex Limit(LogIndex @base)
    {
        if (archive is null || IsDiskTight) return @base;

        // A leader compares the target's last entry with its own, so that one stays, too.
        var allowed = LogIndex.Max(_released.Next, archive.StoredThrough).Previous;
        if (@base <= allowed) return @base;

        if (_waiting.Count == 0 || _waiting[^1].Base < @base) _waiting.Add((@base, server.Now));
        return allowed;
    }

    /// <summary>Call regularly. Without a leader, the log is not stored, and does not grow.</summary>
    public void OnTick()
    {
        if (server.View.Current.Leader is null)
            for (var i = 0; i < _waiting.Count; i++) _waiting[i] = (_waiting[i].Base, server.Now);

        while (_waiting is [var (@base, since), ..] && server.Now - since >= archive!.WaitMax)
        {
            _released = LogIndex.Max(_released, @base);
            _waiting.RemoveAt(0);
        }
    }
}
