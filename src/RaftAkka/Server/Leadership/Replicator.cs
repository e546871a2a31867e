using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Replicates a leader's log (§5.3), with a pipeline and a window of unacknowledged entries per follower.
/// </summary>
internal sealed class Replicator(
    ServerContext server, Members members, LogWriter log, Followers followers, SnapshotInstalls installs, ReadIndexRounds rounds)
{
    private const int ProbeBytesMax = 64 * 1024;

    /// <summary>
    /// Appends entries to the leader's own log and sends them to the followers. The leader's disk and the
    /// followers work in parallel; the leader counts itself only after its own write is durable.
    /// </summary>
    public void Append(LogSlice entries)
    {
        log.Append(entries);
        server.Times.OnAppended(entries);
        var (last, now) = (server.State.Log.Last.Index, server.Now);
        if (!entries.IsEmpty) server.Pace.OnAppended(last, now);
        followers.Update(members, last, now);
        foreach (var follower in followers.All) Replicate(follower);
    }

    /// <summary>Sends a follower its missing entries, as far as its window allows.</summary>
    public void Replicate(PeerProgress follower)
    {
        var (known, settings) = (server.State.Log, server.Settings);
        if (follower.Mode == PeerMode.Installing) return;
        if (follower.Next <= known.Base.Index)
        {
            installs.Begin(follower);
            return;
        }

        while (follower.Next <= known.Last.Index && !follower.Window.IsReading
            && follower.HasRoom(settings.WindowEntriesMax, settings.WindowBytesMax))
        {
            if (known.TryRead(follower.Next, known.Last.Index, settings.AppendBytesMax, settings.WindowEntriesMax) is { } entries)
            {
                Send(follower, entries);
                continue;
            }

            // The entries are no longer in the cache. Reading them from disk keeps a slow follower from
            // costing memory.
            follower.Window.IsReading = true;
            server.Parts.Log.Tell(new ReadLog(
                follower.Next, known.Last.Index, settings.AppendBytesMax, new ReplicationRead(server.State.Term, follower.Peer))
            {
                Replaceable = installs.Replaceable,
            });
        }
    }

    /// <summary>Call when entries for a follower were read from disk.</summary>
    public void OnLogRead(LogRead read, ReplicationRead token)
    {
        if (token.Term != server.State.Term || !followers.TryFind(token.Follower, out var follower)) return;

        follower.Window.IsReading = false;
        if (!read.Entries.IsEmpty && follower.Next == read.From && follower.Next > server.State.Log.Base.Index
            && follower.HasRoom(server.Settings.WindowEntriesMax, server.Settings.WindowBytesMax))
            Send(follower, read.Entries);
        Replicate(follower);
    }

    /// <summary>Sends a heartbeat to all followers, which they answer.</summary>
    public void SendHeartbeats()
    {
        foreach (var follower in followers.All) SendHeartbeat(follower);
    }

    public void SendHeartbeat(PeerProgress follower) => Send(follower, LogSlice.Empty);

    /// <summary>Sends the due heartbeats. The other followers only get a new commit index.</summary>
    public void SendDueHeartbeats()
    {
        foreach (var follower in followers.All)
        {
            if (server.Now - follower.LastSent >= server.Settings.HeartbeatInterval) Send(follower, LogSlice.Empty);
            else AnnounceCommit(follower);
        }
    }

    /// <summary>
    /// Call before committed entries are applied. A follower then has the commit index before a client in its
    /// process has a result, even if the leader dies right after that.
    /// </summary>
    public void AnnounceCommitWhereWanted()
    {
        foreach (var follower in followers.All)
            if (follower.Report is { WantsCommits: true }) AnnounceCommit(follower);
    }

    // Usually the commit index travels with the next entries, heartbeat or read round. If commands arrive one
    // at a time, a separate message per commit would be a fifth of all messages, with no benefit for clients.
    // Followers do not answer this announcement, so it does not postpone the next heartbeat.
    public void AnnounceCommit(PeerProgress follower) => AnnounceCommit(
        follower, has: follower.Report is { WantsCommits: true } ? follower.Next.Previous : follower.Match);

    /// <summary>
    /// Call when a follower gets a read index without a round. Announces the commit index even for entries
    /// that the follower has not acknowledged yet: its reads wait for them, and its acknowledgement would
    /// trigger no announcement.
    /// </summary>
    public void AnnounceCommitToReader(PeerProgress follower) =>
        AnnounceCommit(follower, has: follower.Next.Previous);

    private void AnnounceCommit(PeerProgress follower, LogIndex has)
    {
        var committed = server.State.CommitIndex;
        if (follower.Mode != PeerMode.Pipelining || follower.Window.CommitSent >= LogIndex.Min(committed, has)) return;

        follower.Window.OnAnnounced(committed);
        server.Tell(follower.Peer, new AppendEntries(
            server.Header, server.State.Log.IdAt(follower.Next.Previous), LogSlice.Empty, committed, rounds.Latest)
        {
            IsAnnouncement = true,
        });
    }

    // Sends entries that start at the follower's next index, or none for a heartbeat.
    private void Send(PeerProgress follower, LogSlice entries)
    {
        // Probe without large entries: a probe's entries are often sent twice, and a large entry may take a
        // minute each time.
        if (follower.Mode == PeerMode.Probing && entries.RecordBytes > ProbeBytesMax)
            (entries, follower.ProbesWithoutEntries) = (LogSlice.Empty, true);

        var known = server.State.Log;
        var previous = follower.Mode == PeerMode.Installing ? known.Base : known.IdAt(follower.Next.Previous);
        follower.OnSent(entries, server.State.CommitIndex, server.Now);
        server.Tell(follower.Peer, new AppendEntries(
            server.Header, previous, entries, server.State.CommitIndex, rounds.Latest)
        {
            MemoryLimit = server.Capacity.Smallest ?? StateCapacity.Unknown,
            SharedLevel = server.View.SharedLevel,
            Outline = follower.Mode == PeerMode.Pipelining ? [] : known.Terms.Outline(),
        });
    }
}

/// <summary>Identifies the follower and the term for which entries are read from disk.</summary>
internal sealed record ReplicationRead(Term Term, ServerId Follower);
