using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Wire;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// Refuses the commands that add data when the disk of a voter is nearly full. They never enter the log, so
/// the replicas stay equal. A silent voter does not count. Nor does one that another program has left without
/// any space, as long as the others are a majority.
/// </summary>
internal sealed class DiskGate(
    ServerContext server, Members members, Followers followers, SnapshotKeeper snapshots, Applier applier,
    ProposalQueue proposals)
{
    private const int MarksMax = 4096;

    private static readonly TimeSpan NoOpInterval = TimeSpan.FromSeconds(1);

    // A server's report lacks the entries that it has not applied. Each has the bytes admitted before it.
    private readonly Queue<(LogIndex Index, long Before)> _marks = new();
    private (ServerId Server, long Bytes, long WithSpare)? _smallest;
    private long _admitted;
    private TimeSpan _nextNoOp;

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        if (server.Parts.Growing is null) return;

        _smallest = FindSmallest();
        if (_smallest.Value.Bytes > 0 || server.Now < _nextNoOp || proposals.BusyReason is not null) return;

        // The space of deleted data returns with a checkpoint, and a checkpoint needs a new entry.
        _nextNoOp = server.Now + NoOpInterval;
        proposals.Add(new Proposal(ActorRefs.Nobody, Batch: 0, EntryKind.NoOp, default));
    }

    /// <returns>Whether the proposal may enter the log now. Otherwise its sender has a refusal.</returns>
    public bool Admits(Propose propose, IActorRef sender)
    {
        if (propose.Kind != EntryKind.Commands || server.Parts.Growing is not { } machine
            || !CommandBatch.TryDecode(propose.Payload, out var batch))
            return true;

        var (name, room, withSpare) = _smallest ??= FindSmallest();
        List<SequenceNumber>? causes = null;
        foreach (var command in batch.Commands)
        {
            var (bytes, mayUseSpare) = machine.GrowthOf(command.Body.Span);
            if (bytes > 0 && (mayUseSpare ? bytes > withSpare : room <= 0))
                (causes ??= []).Add(command.Sequence);
        }

        if (causes is null)
        {
            if (_marks.Count == MarksMax) _marks.Dequeue();
            _marks.Enqueue((proposals.NextIndex, _admitted));
            _admitted += propose.Payload.Length;
            _smallest = (name, room - propose.Payload.Length, withSpare - propose.Payload.Length);
            return true;
        }

        var facts = $"the disk of {name} has no room for it, because its free space is reserved for deletes "
            + "and compaction. Reads and deletes continue. Delete data, give that disk more space, or set "
            + "disk-reserve = off on that server to let its disk fill up";
        sender.Tell(new ProposalRefused(propose.Batch, RefusalReason.DiskReserved, server.View.Current, facts)
        {
            Causes = [.. causes.Take(WireLimits.CausesMax)],
        });
        return false;
    }

    private (ServerId Server, long Bytes, long WithSpare) FindSmallest()
    {
        List<(ServerId Server, DiskRoom Room, LogIndex Applied)> all =
            [(server.Id, snapshots.MeasureRoom(), applier.AppliedIndex)];
        foreach (var follower in followers.All)
        {
            if (server.Now - follower.LastHeard >= server.Settings.ElectionTimeoutMax
                || !members.Current.IsVoter(follower.Peer))
                continue;

            var room = follower.Mode == PeerMode.Installing ? null : follower.Report?.Room;
            all.Add((follower.Peer, room ?? default, follower.Applied));
        }

        var working = all.FindAll(voter => voter.Room != DiskRoom.Full);
        if (members.Current.HasMajority(id => working.Exists(voter => voter.Server == id))) all = working;

        var oldest = all.Min(voter => voter.Applied);
        while (_marks.TryPeek(out var mark) && mark.Index <= oldest) _marks.Dequeue();

        var smallest = (Server: server.Id, Bytes: long.MaxValue, WithSpare: long.MaxValue);
        foreach (var (id, room, applied) in all.Where(voter => voter.Room != default))
        {
            var (_, before) = _marks.FirstOrDefault(mark => mark.Index > applied, (default, _admitted));
            var pending = _admitted - before;
            if (room.Bytes - pending < smallest.Bytes)
                (smallest.Server, smallest.Bytes) = (id, room.Bytes - pending);
            smallest.WithSpare = Math.Min(smallest.WithSpare, room.WithSpare - pending);
        }

        return smallest;
    }
}
