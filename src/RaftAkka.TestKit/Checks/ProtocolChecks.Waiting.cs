using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>The queues of a server stay within their documented limits, regardless of slow disks and peers.</summary>
internal sealed partial class ProtocolChecks
{
    // A queue may exceed its limit by the message or command that reaches the limit, and by a leader's
    // entries that are not commands.
    private const long MessageSlack = 64 * 1024;
    private const long CommandSlack = 8 * 1024;

    // A leader below its limit accepts a batch of any size. This is the slack, on top of such a batch, for
    // the leader's own entries.
    private const long OwnEntriesSlack = 1024;

    // While a server handles a LogWritten: how many more AppendAccepted replies it may send.
    private (ServerId Server, long Left)? _releases;

    /// <summary>The most bytes of records that may wait for a server's disk (unsynced-bytes-max).</summary>
    public long UnsyncedBytesMax { get; init; } = long.MaxValue / 4;

    /// <summary>The most bytes of a leader's commands that may wait to be committed and applied (uncommitted-bytes-max).</summary>
    public long UncommittedBytesMax { get; init; } = long.MaxValue / 4;

    /// <summary>A server's actor handles a message.</summary>
    public void OnHandling(ServerId server, object message)
    {
        _releases = null;

        // Allow one extra reply: one that waits only for the write of the term may be queued behind a reply
        // that waits for a later write.
        if (message is LogWritten written) _releases = (server, _servers[server].Hear(written) + 1);
    }

    private void CheckWaiting(ServerShadow shadow, WriteLog write)
    {
        if (write.Entries.IsEmpty) return;

        // A leader accepts commands before it writes them, so the sum of both limits applies.
        var leads = LeaderOf(shadow.State.Term) == shadow.Server;
        var limit = UnsyncedBytesMax + MessageSlack + (leads ? UncommittedBytesMax : 0);
        _violations.Require(shadow.WaitingBytes <= limit, "what waits for a disk is bounded",
            $"{shadow.WaitingBytes} bytes wait for the disk of {shadow.Server}; its limit is {limit}");
        if (!leads) return;

        var (unfed, largest) = shadow.UnfedBytes;
        var slack = Math.Max(CommandSlack, largest + OwnEntriesSlack);
        _violations.Require(unfed <= UncommittedBytesMax + slack, "what waits to be committed is bounded",
            $"{unfed} bytes that {shadow.Server} took wait to be committed and applied; its limit is "
            + $"{UncommittedBytesMax}");
    }

    // A follower with a slow disk keeps receiving appends, but needs only one answer per write.
    private void CheckKept(ServerId follower)
    {
        if (_releases is not var (server, left) || server != follower) return;

        _releases = (server, left - 1);
        _violations.Require(left > 0, "a follower keeps one acceptance for each write",
            $"{follower} sends more acceptances at once than writes have become durable");
    }
}
