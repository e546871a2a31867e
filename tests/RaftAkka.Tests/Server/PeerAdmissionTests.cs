using Akka.Event;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Rules;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server;

/// <summary>
/// Every type of peer message, genuine or forged, to every role. An untrusted or invalid message changes nothing, and
/// causes at most one warning.
/// </summary>
public sealed class PeerAdmissionTests : ServerStory
{
    private static readonly DiskId[] Disks = [new(21), new(31), new(41)];
    private static readonly Term[] ImpossibleTerms = [new(Headroom.TermMax + 1), new(Headroom.TermJumpMax + 7), new(1L << 60)];

    [Fact]
    public void Every_type_of_message_has_impossible_examples()
    {
        Assert.Equal(ImpossibleMessages.Types, ImpossibleMessages.Impossible.Keys.OrderBy(type => type.Name, StringComparer.Ordinal));
        Assert.All(ImpossibleMessages.Types, type => Assert.IsType(type, ImpossibleMessages.Plain(type, HeaderOf(Ann.Id, 5, default))));
    }

    // The sessions refuse it, but a stranger can send it to the server itself (seed 711001).
    [Fact]
    public void A_clients_request_for_another_cluster_is_dropped()
    {
        LeadsInHarmony(term: 5);
        var (another, remove) = (new ClusterId("another"), new MemberChange.Remove(Ann.Id));

        Cora.Says(new ChangeMembership(another, Group, 1, [remove]));
        Cora.Says(new ChangeMembership(Cluster, new GroupName("another"), 2, [remove]));
        Cora.Says(new TransferLeadership(another, Group, 3, Ann.Id));

        Cora.HearsNothing();
        Disk.HearsNothing();
        Ann.HearsNothing();
    }

    [Theory, MemberData(nameof(Roles))]
    public void A_message_from_an_unknown_server_changes_nothing(ServerRole role) =>
        ChangesNothing(role, header => header with { Sender = new ServerId("zoe") }, mayBeAsked: true);

    [Fact]
    public void The_warning_about_an_unknown_server_names_it()
    {
        FollowsAnn(term: 5, log: [5]);
        var heartbeat = ImpossibleMessages.Plain(typeof(AppendEntries), HeaderOf(new ServerId("zoe"), 5, default));

        EventFilter.Warning(contains: "ignoring messages from zoe at").ExpectOne(() => Tim.Says(heartbeat));
    }

    // If such a message counted, the member's own messages would be sent to that address.
    [Theory, MemberData(nameof(Roles))]
    public void A_message_from_another_address_changes_nothing(ServerRole role) =>
        ChangesNothing(role, header => header with { Sender = Bea.Id, Disk = Bea.Disk }, from: Tim, mayBeAsked: true);

    [Fact]
    public void The_status_names_a_copy_of_a_member_until_it_falls_silent()
    {
        Is(ServerRole.Follower);

        Tim.Says(ImpossibleMessages.Plain(typeof(RequestPreVote), HeaderOf(Bea.Id, 5, new DiskId(99))));
        Tim.Says(ImpossibleMessages.Plain(typeof(RequestPreVote), HeaderOf(Tim.Id, 5, DiskId.Unknown)));
        Assert.Empty(Status().Problems);   // Neither has a member's disk.

        Tim.Says(ImpossibleMessages.Plain(typeof(RequestPreVote), HeaderOf(Bea.Id, 5, Bea.Disk)));
        Assert.Contains("the id and the disk of bea", Assert.Single(Status().Problems), StringComparison.Ordinal);

        Wait(1000);
        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_message_in_the_leaders_name_from_another_address_changes_nothing() => ChangesNothing(
        ServerRole.Follower, header => header with { Sender = Ann.Id, Disk = Ann.Disk }, from: Tim, mayBeAsked: true);

    [Theory, MemberData(nameof(Roles))]
    public void A_message_from_another_disk_changes_nothing(ServerRole role) =>
        ChangesNothing(role, header => header with { Sender = Bea.Id, Disk = new DiskId(99) }, from: Bea);

    [Theory, MemberData(nameof(Roles))]
    public void A_message_without_a_disk_changes_nothing_if_the_disk_is_known(ServerRole role) =>
        ChangesNothing(role, header => header with { Sender = Bea.Id, Disk = DiskId.Unknown }, from: Bea);

    [Theory, MemberData(nameof(Roles))]
    public void A_message_with_impossible_fields_changes_nothing(ServerRole role)
    {
        var before = Is(role);
        var lies = from type in ImpossibleMessages.Types
                   from term in new[] { before.Term, before.Term + 1 }
                   from lie in ImpossibleMessages.Impossible[type](HeaderOf(Cid.Id, term, Cid.Disk))
                   select lie;

        Assert.All(lies, lie => Tells(Cid, lie, before));
    }

    [Theory, MemberData(nameof(Roles))]
    public void An_impossibly_high_term_is_ignored(ServerRole role)
    {
        var before = Is(role);
        var messages = from type in ImpossibleMessages.Types
                       from term in ImpossibleTerms
                       select ImpossibleMessages.Plain(type, HeaderOf(Cid.Id, 5, Cid.Disk) with { Term = term });

        Assert.All(messages, message => Tells(Cid, message, before));
    }

    [Theory]
    [InlineData(ServerRole.Follower)]
    [InlineData(ServerRole.Leader)]
    public void A_second_leader_of_a_term_is_ignored(ServerRole role)
    {
        var before = Is(role);
        Type[] ofLeaders = [typeof(AppendEntries), typeof(InstallSnapshot), typeof(TimeoutNow), typeof(ReadIndexReply)];

        Assert.All(ofLeaders, type => Tells(Cid, ImpossibleMessages.Plain(type, HeaderOf(Cid.Id, before.Term, Cid.Disk)), before));
    }

    // The disk is slow. Sam still has to acknowledge Ann's entries to her, and to no other leader of the term.
    [Fact]
    public void A_second_leader_of_a_term_is_ignored_even_if_the_first_is_silent()
    {
        FollowsAnn(term: 5, log: [5]);
        Ann.Appends(5, Id(1, 5), Entries(2, 5));
        WaitUntil(ServerRole.PreCandidate);

        DropsWithOneWarning("which is ann", () => Bea.Beats(5, Id(2, 5)));

        Assert.Equal((ServerRole.PreCandidate, 5), Role());
    }

    [Fact]
    public void An_answer_to_a_message_that_was_never_sent_is_ignored()
    {
        var before = Is(ServerRole.Leader);

        Tells(Cid, new AppendAccepted(HeaderOf(Cid.Id, before.Term, Cid.Disk), At(99), default), before);
        Tells(Cid, new AppendAccepted(HeaderOf(Cid.Id, before.Term, Cid.Disk), At(2), new ReadRound(7)), before);
        Tells(Cid, new AppendRejected(HeaderOf(Cid.Id, before.Term, Cid.Disk), Id(9, 5), Id(3, 0), default), before);
        Tells(Cid, new AppendRejected(HeaderOf(Cid.Id, before.Term, Cid.Disk), Id(2, 5), Id(2, 0), new ReadRound(7)), before);
    }

    // Members send wrong terms and indexes and malformed payloads, and two of them lead one term. The server may reach any
    // state that a real cluster could, but must not break an invariant. Only one member claims that the server was removed,
    // because a majority would be believed.
    [Theory, MemberData(nameof(Seeds))]
    public void Arbitrary_messages_of_members_break_no_invariant(ServerRole role, int seed)
    {
        Is(role);
        var dice = new Random(seed);
        var types = ImpossibleMessages.Types;
        var typesOfOthers = types.Where(type => type != typeof(RemovalNotice)).ToArray();
        for (var turn = 0; turn < 150; turn++)
        {
            var peer = Peers[dice.Next(Peers.Count)];
            var term = Math.Max(0, (int)Status().View.Term.Value + dice.Next(-1, 2));
            var type = peer == Ann ? types[dice.Next(types.Count)] : typesOfOthers[dice.Next(typesOfOthers.Length)];
            peer.Says(ImpossibleMessages.Any(type, HeaderOf(peer.Id, term, peer.Disk), dice));
            if (dice.Next(3) == 0) TheRestWorks();
            if (dice.Next(10) == 0) Wait(dice.Next(600));
            NothingFailed();
        }
    }

    public static TheoryData<ServerRole> Roles() =>
        [ServerRole.Follower, ServerRole.PreCandidate, ServerRole.Candidate, ServerRole.Leader];

    public static TheoryData<ServerRole, int> Seeds()
    {
        var data = new TheoryData<ServerRole, int>();
        foreach (var role in new[] { ServerRole.Follower, ServerRole.PreCandidate, ServerRole.Candidate, ServerRole.Leader })
            for (var seed = 0; seed < 12; seed++) data.Add(role, seed);
        return data;
    }

    private void ChangesNothing(
        ServerRole role, Func<MessageHeader, MessageHeader> forge, Listener? from = null, bool mayBeAsked = false)
    {
        var before = Is(role);
        foreach (var type in ImpossibleMessages.Types)
            foreach (var term in new[] { before.Term - 1, before.Term, before.Term + 1, before.Term + 1000 })
                Tells(from ?? Clem, ImpossibleMessages.Plain(type, forge(HeaderOf(Bea.Id, term, default))), before, mayBeAsked);
    }

    private void Tells(Listener from, IPeerMessage message, State before, bool mayBeAsked = false)
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        from.Says(message);
        Sys.EventStream.Unsubscribe(warnings.Ref);

        NothingFailed();
        var asked = Peers.SelectMany(peer => peer.HearsAll()).ToArray();
        Assert.All(asked, heard => Assert.True(
            heard is DiskRefused or RemovalNotice || (mayBeAsked && heard is AskConfiguration), $"{message} is answered by {heard}"));
        Assert.True(Disk.HearsAll() is { Count: 0 }, $"{message} leads to a write");
        Assert.True(Streams.HearsAll() is { Count: 0 } && Machine.HearsAll() is { Count: 0 }, $"{message} is passed on");
        Assert.True(before == Seen(), $"{message} makes of {before} {Seen()}");
        warnings.ReceiveOne(TimeSpan.Zero);
        Assert.True(warnings.ReceiveOne(TimeSpan.Zero) is null, $"{message} leads to two warnings");
    }

    // The disk, the state machine and the snapshot receiver answer their requests.
    private void TheRestWorks()
    {
        foreach (var told in Streams.HearsAll())
            if (told is ReceiveChunk { Chunk: var chunk } && chunk.Offset == 0)
                Streams.Says(new SnapshotReceived(new StoredSnapshot(
                    new SnapshotHead(chunk.Last, ConfigurationCodec.Encode(OfAll())), chunk.Bytes, chunk.Checksum),
                    chunk.Header.Term));
        Disk.CatchesUp();
        foreach (var told in Machine.HearsAll())
        {
            if (told is ApplyEntries apply) Machine.Says(new Applied(apply.Entries.Last.Index));
            if (told is RestoreSnapshot restore) Machine.Says(new SnapshotRestored(restore.Snapshot.Last.Index));
        }
    }

    private Configuration OfAll() => Configuration.Of(
        Peers.Select(peer => new Member(peer.Id, peer.Address, Disk: peer.Disk)).Append(new Member(Sam, "sam:4053", Disk: SamsDisk)));

    /// <summary>
    /// Brings a server into a role, in term 5 or 6. It has two entries, both of term 5 and committed; the first says who
    /// belongs to the cluster, and on which disks.
    /// </summary>
    private State Is(ServerRole role)
    {
        foreach (var (peer, disk) in new[] { Ann, Bea, Cid }.Zip(Disks)) peer.Disk = disk;
        Starts(servers: 4);
        Disk.Hears<OpenLog>();
        var log = LogSlice.Of(OfMembers(1, 5, OfAll()), LogEntry.Create(Id(2, 5), EntryKind.NoOp, []));
        Disk.Says(Disk.Opened(5, vote: null, log, int.MaxValue) with
        {
            Disk = SamsDisk, Configurations = [(At(1), log.First.Payload)],
        });
        OpensSnapshots(newest: null);
        Ann.Beats(5, Id(2, 5), commit: 2);
        if (role != ServerRole.Follower) WaitUntil(ServerRole.PreCandidate);
        if (role is ServerRole.Candidate or ServerRole.Leader) GetsPreVotes();
        if (role == ServerRole.Leader) GetsVotes();
        Machine.HearsAll();
        ForgetAllThatWasSaid();
        Assert.Equal(role, Status().Role);
        return Seen();
    }

    private void GetsPreVotes()
    {
        foreach (var peer in Peers) peer.PreVotes(6, term: 5);
        Disk.CatchesUp();
    }

    private void GetsVotes()
    {
        foreach (var peer in Peers.Take(2)) peer.Votes(6);
        Disk.CatchesUp();
    }

    private State Seen()
    {
        var status = Status();
        Cora.Says(new AskMembers(Cluster, Group));
        return new State(
            status.Role, (int)status.View.Term.Value, status.View.Leader, status.LastIndex, status.CommitIndex,
            $"{Cora.Hears<MembersReport>().Members}");
    }

    private static MessageHeader HeaderOf(ServerId sender, int term, DiskId disk) =>
        new(Cluster, Group, sender, new Term(term)) { Disk = disk };

    private sealed record State(
        ServerRole Role, int Term, ServerId? Leader, LogIndex Last, LogIndex Committed, string Members);
}
