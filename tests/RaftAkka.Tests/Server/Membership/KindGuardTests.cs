using System.Text;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>When a cluster records the kind of its state machine. Sam runs the store.</summary>
public sealed class KindGuardTests : ServerStory
{
    private static readonly KindReport OfStore = new(StateKind.Store, Recorded: StateKind.Unknown);
    private static readonly KindReport OfApplication = new(StateKind.Application, StateKind.Application);

    public KindGuardTests() => Features = new MachineFeatures(new KeyValueMachine());

    [Fact]
    public void Nothing_is_recorded_before_the_last_voter_is_upgraded()
    {
        Ann.Kinds = OfStore;
        LeadsInHarmony(term: 5);
        Assert.Empty(Recorded());
        Assert.Empty(Status().Problems);

        Bea.Kinds = OfStore;
        Bea.Accepts(term: 5, matched: 1);

        Assert.Equal([StateKind.Store], Recorded());
    }

    [Fact]
    public void Nothing_is_recorded_before_the_machine_has_applied_the_old_entries()
    {
        Ann.Kinds = Bea.Kinds = OfStore;
        Leads(term: 5, log: [4, 4]);
        AllAccept(term: 5, matched: 3);

        Machine.Says(new Applied(At(1)));
        Assert.Empty(Recorded());

        Machine.Says(new Applied(At(3)));
        Assert.Equal([StateKind.Store], Recorded());
    }

    [Fact]
    public void A_report_from_an_earlier_term_does_not_count()
    {
        Ann.Kinds = Bea.Kinds = OfStore;
        Follows(term: 4, log: [4]);
        Bea.Beats(term: 4, Id(1, 4));

        WinsTerm(5);
        Ann.Accepts(term: 5, matched: 2);
        MachineApplies();

        Assert.Empty(Recorded());
    }

    [Fact]
    public void A_snapshot_of_another_kind_warns_and_prevents_the_record()
    {
        var snapshot = Snapshot(9, 4);
        snapshot = snapshot with { Head = snapshot.Head with { Label = new(StateKind.Application) } };
        Ann.Kinds = Bea.Kinds = OfStore;

        LeadsFrom(snapshot, term: 5, @base: Id(9, 4), log: []);
        AllAccept(term: 5, matched: 10);
        MachineApplies();

        Assert.Empty(Recorded());
        Assert.Matches("'store'.*'application' wrote its snapshot", Assert.Single(Status().Problems));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_server_that_hears_of_another_record_neither_votes_nor_writes_nor_applies(bool fromLeader)
    {
        Follows(term: 4, log: [4]);
        Ann.Kinds = OfApplication;

        if (fromLeader) Ann.Appends(term: 5, previous: Id(1, 4), Entries(2, 5), commit: 2);
        else Ann.AsksForVote(term: 5, Id(1, 4), isTransfer: true);

        StoppedBecause("'store'", "'application'", "according to ann", "kind-store");
        Assert.All<Listener>([Ann, Disk, Machine, Snapshots], listener => listener.HearsNothing());
    }

    [Fact]
    public void A_single_server_on_data_of_another_kind_does_not_even_elect_itself()
    {
        Starts(servers: 1);
        Disk.Hears<OpenLog>();
        Disk.Says(Disk.Opened(term: 4, vote: null, Entries(1, 4), cached: 1));

        Snapshots.Says(new SnapshotsOpened(Newest: null) { RecordedKind = StateKind.Journal });

        StoppedBecause("'store'", "'journal'", "its data directory");
        Disk.HearsNothing();
        Machine.HearsNothing();
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_journal_refuses_an_application_unless_its_state_is_on_disk(bool isOnDisk)
    {
        Assert.Equal(!isOnDisk, StateKind.Journal.Refuses(StateKind.Application, isOnDisk));
        Assert.True(StateKind.Journal.Refuses(StateKind.Store, isOnDisk));
    }

    [Fact]
    public void The_record_of_a_stranger_stops_nobody()
    {
        FollowsAnn(term: 5, log: [5]);
        Tim.Kinds = OfApplication;

        Tim.AsksForPreVote(proposed: 6, Id(1, 5));

        NothingFailed();
        Assert.Empty(Recorded());
    }

    [Theory]
    [InlineData("""{"Seat":7}"""), InlineData("\u0001"), InlineData("")]
    public void A_command_that_the_store_cannot_decode_warns_and_prevents_the_record(string command)
    {
        Ann.Kinds = Bea.Kinds = OfStore;
        Leads(term: 5, log: [4]);
        AllAccept(term: 5, matched: 2);

        var body = Encoding.UTF8.GetBytes(command);
        Features!.Machine.Apply(new CommittedCommand(At(1), default, default, body));
        MachineApplies();

        NothingFailed();
        Assert.Empty(Recorded());
        Assert.Matches("'store'.*cannot decode", Assert.Single(Status().Problems));
    }

    [Fact]
    public void A_voter_of_another_kind_is_reported_and_prevents_the_record()
    {
        Ann.Kinds = OfStore;
        Bea.Kinds = new KindReport(StateKind.Application, Recorded: StateKind.Unknown);

        LeadsInHarmony(term: 5);

        Assert.Empty(Recorded());
        Assert.Matches("'store', but bea .* 'application'", Assert.Single(Status().Problems));
    }

    [Fact]
    public void A_peer_that_differs_from_the_shared_record_is_left_to_report_that_itself()
    {
        Ann.Kinds = new KindReport(StateKind.Application, Recorded: StateKind.Store);

        FollowsAnn(term: 5, log: [5]);

        Assert.Empty(Status().Problems);
    }

    [Fact]
    public void A_servers_own_record_outranks_that_of_a_peer()
    {
        Ann.Kinds = OfStore with { Recorded = StateKind.Store };
        FollowsAnn(term: 5, log: [5]);

        Ann.Kinds = OfApplication;
        Ann.Beats(term: 5, Id(1, 5));

        Assert.Equal([StateKind.Store], Recorded());
        Assert.Matches("'store', but ann .* 'application'", Assert.Single(Status().Problems));
    }

    private StateKind[] Recorded() => [.. Snapshots.HearsAll().OfType<RecordKind>().Select(one => one.Kind)];
}
