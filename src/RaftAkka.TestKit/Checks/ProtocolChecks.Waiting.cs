using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>The queues of a server stay within their documented limits, regardless of slow disks and peers.</summary>
internal sealed partial class ProtocolChecks
{
    // What goes beyond a limit: the message or the command that reaches it, and a leader's entries besides commands.
    private const long MessageSlack = 64 * 1024;
    private const long CommandSlack = 8 * 1024;

    // Of the server that handles a LogWritten: how many of its acceptances may have waited for that.
    private (ServerId Server, long Left)? _releases;

    /// <summary>The most bytes of records that may wait for a server's disk (unsynced-bytes-max).</summary>
    public long UnsyncedBytesMax { get; init; } = long.MaxValue / 4;

    /// <summary>The most bytes of a leader's commands that may wait to be committed and applied (uncommitted-bytes-max).</summary>
    public long UncommittedBytesMax { get; init; } = long.MaxValue / 4;

    /// <summary>A server's actor handles a message.</summary>
    public void OnHandling(ServerId server, object message)
    {
        _releases = null;

        // One more: the acceptance that waits for the term's own write may have queued behind that for a later one.
        if (message is LogWritten written) _releases = (server, _servers[server].Hear(written) + 1);
    }

    private void CheckWaiting(ServerShadow shadow, WriteLog write)
    {
        if (write.Entries.IsEmpty) return;

        // A leader has taken commands before they are written, so that both limits hold them together.
        var leads = LeaderOf(shadow.State.Term) == shadow.Server;
        var limit = UnsyncedBytesMax + MessageSlack + (leads ? UncommittedBytesMax : 0);
        _violations.Require(shadow.WaitingBytes <= limit, "what waits for a disk is bounded",
            $"{shadow.WaitingBytes} bytes wait for the disk of {shadow.Server}; its limit is {limit}");
        if (!leads) return;

        _violations.Require(shadow.UnfedBytes <= UncommittedBytesMax + CommandSlack, "what waits to be committed is bounded",
            $"{shadow.UnfedBytes} bytes that {shadow.Server} took wait to be committed and applied; its limit is "
            + $"{UncommittedBytesMax}");
    }

    // A follower that its disk keeps waiting hears of its leader all the time. One answer for each write says all there is to say.
    private void CheckKept(ServerId follower)
    {
        if (_releases is not var (server, left) || server != follower) return;

        _releases = (server, left - 1);
        _violations.Require(left > 0, "a follower keeps one acceptance for each write",
            $"{follower} sends more acceptances at once than writes have become durable");
    }
}
