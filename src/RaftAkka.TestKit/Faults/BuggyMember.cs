using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>
/// A member that follows the protocol and, because of a bug, also sends messages that no member may send. Every receiver
/// can recognize them as wrong. Plausible lies, such as the acknowledgement of an entry that the member does not have, are
/// outside of Raft's model, because no server can detect them.
/// </summary>
internal sealed class BuggyMember
{
    private readonly World _world;
    private readonly Nemesis _nemesis;
    private readonly Dice _dice;
    private readonly TimeSpan _every;

    // A restarted leader does not know that it led that term, and follows any member that claims it. It would then also
    // accept a leadership transfer from that member.
    private readonly bool _claimsToLead;

    // Dice of their own, so that the other messages of a seed stay as they are.
    private readonly Dice _notices;
    private ServerId? _excluder;

    public BuggyMember(World world, Nemesis nemesis, TimeSpan every)
    {
        (_world, _nemesis, _dice, _every) = (world, nemesis, world.Loop.Dice.Fork("buggy member"), every);
        _claimsToLead = world.Loop.Dice.Fork("buggy member claims to lead").Chance(0.5);
        _notices = world.Loop.Dice.Fork("buggy member excludes others");
        PlanNext();
    }

    /// <summary>How many wrong messages it sent.</summary>
    public long Sent { get; private set; }

    private void PlanNext() => _world.Loop.Agenda.Plan(_world.Loop.Now + _dice.Exponential(_every), null, () =>
    {
        if (_nemesis.IsOver) return;
        Err();
        if (_notices.Chance(0.2)) Exclude();
        PlanNext();
    });

    // Always the same member tells other voters that they were removed, and where the cluster is. If a majority said so,
    // they would have to believe it.
    private void Exclude()
    {
        var members = _world.Protocol.Members;
        Member[] voters = [.. members.Members.Where(member => member.IsVoter)];
        var target = _world[_notices.Pick(voters).Id];
        _excluder ??= _notices.Pick(voters).Id;
        if (members.Find(_excluder.Value) is not { IsVoter: true } || _excluder == target.Id) return;
        if (_world[_excluder.Value].Receiver(forPeers: true) is not var (host, actor)) return;

        var header = HeaderOf(_excluder.Value);
        var notice = new RemovalNotice(header);   // No view, because the receiver would believe its members.
        if (_world.Forgeries.Send(host, target, forPeers: true, notice, actor)) Sent++;
    }

    private void Err()
    {
        var members = _world.Protocol.Members.Members.Select(member => _world[member.Id]).ToArray();
        var (speaker, target) = (_dice.Pick(members), _dice.Pick(members));
        if (speaker == target || speaker.Receiver(forPeers: true) is not var (host, actor)) return;

        if (Draw(speaker, target) is { } message && _world.Forgeries.Send(host, target, forPeers: true, message, actor)) Sent++;
    }

    private IPeerMessage? Draw(SimulatedServer speaker, SimulatedServer target)
    {
        var forger = new Forger(_world, _dice, target) { Speaker = speaker.Id };
        var (state, header) = (_world.Protocol[speaker.Id].State, HeaderOf(speaker.Id));
        // Uses its own term: the others may be in a later one, where a leader's claims count.
        var leader = _world.Protocol.LeaderOf(state.Term);
        var (leads, isLed) = (leader == speaker.Id, leader == target.Id && _world.Protocol[target.Id].State.Term == state.Term);
        var beyond = _world.Protocol[target.Id].Submitted.LastIndex + 1000 + _dice.Below(1000);
        var far = header with { Term = new Term(long.MaxValue - _dice.Below(3)) };
        return _dice.Below(10) switch
        {
            // The member claims to lead the receiver's own term.
            0 when isLed && _claimsToLead => new AppendEntries(header, forger.Entry(), LogSlice.Empty, LogIndex.Zero, ReadRound.None),
            1 when isLed && _claimsToLead => new InstallSnapshot(header, new EntryId(state.Term, beyond), 10, 1, 0, new byte[10]),

            // A follower has more than the leader ever sent.
            2 when isLed => new AppendAccepted(header, beyond, ReadRound.None),
            3 when isLed => new SnapshotChunkStored(header, new EntryId(state.Term, beyond), 1L << 40),

            // A leader sends data that no log or disk can contain.
            >= 4 and <= 7 when leads => OfLeader(header, forger, _world.Protocol[target.Id].Submitted, beyond),

            // Terms beyond the limit.
            8 => new RequestVote(far, new EntryId(far.Term, beyond)),
            9 => new AppendEntries(far, EntryId.Zero, LogSlice.Empty, beyond, ReadRound.None),

            // A refusal of a disk that the receiver never had, or a claim to lead a term that another server leads. Without
            // a known leader of that term, the receiver would rightly believe the claim.
            _ => _dice.Chance(0.5) || leader is null || leads || _claimsToLead
                ? new DiskRefused(header, new DiskId((long)_dice.Next() | 1))
                : new TimeoutNow(header),
        };
    }

    private MessageHeader HeaderOf(ServerId speaker) =>
        new(_world.Cluster, _world.Group, speaker, _world.Protocol[speaker].State.Term)
        {
            Disk = _world.Protocol.Members.Find(speaker)?.Disk ?? DiskId.Unknown,
        };

    private IPeerMessage? OfLeader(MessageHeader header, Forger forger, ShadowLog log, LogIndex beyond)
    {
        var (last, committed) = (log.Last, log.IdAt(_world.Protocol.CommittedIndex));
        if (committed == EntryId.Zero || last.Term > header.Term) return null;

        return _dice.Below(4) switch
        {
            // Malformed entries.
            0 => Append(last, forger.Entries(last, areMalformed: true)),

            // The configuration drops all other servers without removing them.
            1 => Append(last, LogSlice.Of(LogEntry.Create(
                new EntryId(header.Term, last.Index.Next), EntryKind.Configuration, ConfigurationCodec.Encode(Alone(header.Sender))))),

            // An entry of the leader's own term replaces a committed one. No log has it.
            2 when committed.Term < header.Term => Append(committed with { Term = header.Term }, LogSlice.Empty),

            // The bytes are not a snapshot.
            _ => new InstallSnapshot(header, new EntryId(header.Term, beyond), 500, 1, 0, new byte[500]),
        };

        AppendEntries Append(EntryId previous, LogSlice entries) =>
            new(header, previous, entries, LogIndex.Zero, ReadRound.None);
    }

    private Configuration Alone(ServerId server) =>
        Configuration.Of([new Member(server, _world[server].Addresses[^1])]);
}
