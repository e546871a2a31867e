using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>Sam runs at another address than the one in his log, as a copied directory does.</summary>
public sealed class CopyTests : ServerStory
{
    private static readonly Member OriginalSam = new(Sam, "sam.original:4053");
    private static readonly Member OriginalTim = new(new ServerId("tim"), "tim.original:4053");

    private Member OriginalAnn => new(Ann.Id, "ann.original:4053");

    private IEnumerable<string> AddressesForClients => Status().View.Members.Select(member => member.Address);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_copy_gives_clients_and_new_servers_only_the_addresses_of_its_settings(bool prefersFile)
    {
        Settings = Settings with { PrefersMembersAddresses = prefersFile };

        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        Assert.Equal(["ann:4053", "sam:4053"], AddressesForClients);
        Assert.DoesNotContain(AnswerToCid().Members.Servers, IsOriginal);
        Assert.Contains(Status().Problems, problem => problem.Contains("clone", StringComparison.Ordinal));
    }

    [Fact]
    public void A_copy_still_names_the_members_whose_addresses_it_withholds()
    {
        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        Assert.Equal([Ann.Id, Sam, Tim.Id], Status().View.Roster.Select(member => member.Server));
    }

    [Fact]
    public void A_recovered_copy_leads_at_its_own_address()
    {
        StartsWith(OriginalSam);
        Disk.CatchesUp();
        Disk.CatchesUp();

        Assert.Equal(ServerRole.Leader, Status().Role);
        Assert.Equal(["sam:4053"], AddressesForClients);
        Assert.Equal("sam:4053", Assert.Single(AnswerToCid().Members.Servers).Address);
    }

    [Fact]
    public void A_recovered_copy_logs_its_own_address_when_an_operator_adds_a_server()
    {
        StartsWith(OriginalSam);
        Disk.CatchesUp();
        Disk.CatchesUp();
        var add = new MemberChange.Add(new Member(Cid.Id, Cid.Address, MemberRole.Learner));

        Cora.Says(new ChangeMembership(Cluster, Group, 1, [add]));

        Disk.CatchesUp();
        var added = Cora.Hears<MembersChanged>();
        Assert.Equal(["cid:4053", "sam:4053"], added.Members.Servers.Select(member => member.Address));
    }

    [Fact]
    public void A_copy_passes_on_no_members_from_a_notice_of_the_original()
    {
        Ann.Address = OriginalAnn.Address;
        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        var view = new ClusterView(new Term(5), Ann.Id, [new(Ann.Id, Ann.Address)]) { MembersIndex = At(9) };
        Ann.Says(new RemovalNotice(Ann.Header(5)) { View = view });

        Assert.Equal(["ann:4053", "sam:4053"], AddressesForClients);
    }

    [Fact]
    public void Another_copy_does_not_confirm_the_addresses_in_the_log()
    {
        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        Ann.Beats(5, Id(1, 5));

        Assert.Equal(Ann.Id, Status().View.Leader);
        Assert.Equal(["ann:4053", "sam:4053"], AddressesForClients);
    }

    // It has moved, or its settings have an alias of its address.
    [Fact]
    public void A_server_that_its_cluster_reaches_passes_on_the_addresses_in_its_log()
    {
        Ann.Address = OriginalAnn.Address;
        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        Ann.Beats(5, Id(1, 5));

        Assert.Equal([OriginalAnn.Address, OriginalSam.Address, OriginalTim.Address], AddressesForClients);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 3)]
    public void Only_a_member_that_asks_unprompted_confirms_the_addresses(bool isPrompted, int told)
    {
        Tim.Address = OriginalTim.Address;
        StartsWith(OriginalAnn, OriginalSam, OriginalTim);

        Tim.Says(new AskToJoin(Tim.Header(0), Tim.Address, Request: null) { IsPrompted = isPrompted });

        Assert.Equal(told, Tim.Hears<JoinAnswer>().Members.Servers.Length);
    }

    [Fact]
    public void A_server_that_joins_a_recovered_copy_passes_on_no_members_from_before_it_joined()
    {
        Settings = Settings with { Joins = true };
        Follows(term: 5);
        var (ann, sam) = (new Member(Ann.Id, Ann.Address), new Member(Sam, "sam:4053"));

        AnnAppends(index: 1, Configuration.Of([OriginalAnn, OriginalTim]));

        Assert.Equal(At(1), Indexes().Last);
        Assert.Equal(["ann:4053", "bea:4053", "sam:4053"], AddressesForClients.Order());
        Assert.Empty(AnswerToCid().Members.Servers);

        AnnAppends(index: 2, Configuration.Of([ann, sam], [Tim.Id]));

        Assert.Equal(["ann:4053", "sam:4053"], AddressesForClients);
        Assert.Equal(2, AnswerToCid().Members.Servers.Length);
    }

    [Fact]
    public void An_empty_server_that_gets_the_log_of_a_copy_passes_on_no_address_from_it()
    {
        Follows(term: 5);

        AnnAppends(index: 1, Configuration.Of([OriginalAnn, OriginalSam, OriginalTim]));

        Assert.Equal(["ann:4053", "sam:4053"], AddressesForClients);
    }

    private void AnnAppends(int index, Configuration members) => Ann.Appends(
        term: 5, previous: index == 1 ? EntryId.Zero : Id(index - 1, 5),
        LogSlice.Of(
            LogEntry.Create(Id(index, 5), EntryKind.Configuration, ConfigurationCodec.Encode(members))));

    private static bool IsOriginal(Member member) =>
        member.Address.Contains("original", StringComparison.Ordinal);

    private JoinAnswer AnswerToCid()
    {
        Cid.Says(new AskToJoin(Cid.Header(0), Cid.Address, Request: null));
        return Cid.Hears<JoinAnswer>();
    }

    private void StartsWith(params Member[] members)
    {
        Starts();
        Disk.Hears<OpenLog>();
        var entry = LogEntry.Create(
            Id(1, 5), EntryKind.Configuration, ConfigurationCodec.Encode(Configuration.Of(members)));
        Disk.Says(Disk.Opened(5, vote: null, LogSlice.Of(entry), int.MaxValue) with
        {
            Configurations = [(At(1), entry.Payload)],
        });
        OpensSnapshots(newest: null);
    }
}
