using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Moving;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A stored answer goes only to the user and the tenant whose command it answers.</summary>
public sealed class OtherCallerTests : CartTest
{
    private static readonly Add Tea = new("tea");

    [Theory]
    [InlineData("ann", null, "bob", null), InlineData(null, "t-1", null, "t-2")]
    [InlineData("ann", "t-1", "ann", "t-2"), InlineData("", null, "bob", null)]
    public void Another_caller_does_not_get_a_stored_answer_from_any_instance(
        string? user, string? tenant, string? otherUser, string? otherTenant)
    {
        End(SendAs(user, tenant));

        Fails(SendAs(otherUser, otherTenant), KeyReused, "Another user or tenant");
        AtRival(() => Fails(SendAs(otherUser, otherTenant), KeyReused));
        Assert.Equal(1, End(SendAs(user, tenant)));
    }

    [Theory]
    [InlineData(null, null, "bob", "t-1"), InlineData("ann", "t-1", null, null)]
    [InlineData("ann", null, null, "t-1"), InlineData("ann", "t-1", "ann", null)]
    public void A_header_only_counts_if_both_attempts_have_it(
        string? user, string? tenant, string? otherUser, string? otherTenant)
    {
        End(SendAs(user, tenant));

        Assert.Equal(1, End(SendAs(otherUser, otherTenant)));
    }

    [Fact]
    public void Another_caller_shares_no_round_with_the_first()
    {
        var (first, other, retry) = (SendAs("ann"), SendAs("bob"), SendAs("ann"));

        Assert.Equal((1, 1), (End(first), End(retry)));
        Fails(other, KeyReused);
    }

    [Fact]
    public void Another_caller_neither_joins_a_running_handler_nor_calls_its_service()
    {
        Start<PayingCart>();
        As("ann");
        var first = Send(new Pay("tea"), "k");
        Pass(seconds: 0);
        As("bob");
        var other = Send(new Pay("tea"), "k");

        EndCall();

        Assert.Equal(1, End(first));
        Fails(other, KeyReused);
        Assert.Single(Provider.Calls);
    }

    [Fact]
    public void Another_caller_does_not_get_a_stored_refusal()
    {
        AddEach("tea");
        Fails(SendAs("ann"), AggregateFailure.Refused);

        Fails(SendAs("bob"), KeyReused);
    }

    [Fact]
    public void A_key_keeps_its_caller_after_its_answer_has_expired_and_through_an_export()
    {
        var empty = Journal.Backup();
        Journal.Apply(new AdoptCatalog());
        End(SendAs("ann", "t-1"));
        for (var hour = 1; hour <= 25; hour++)
        {
            Link.LeaderAhead = TimeSpan.FromHours(hour);
            End(Send(new AddAll([]), id: "other"));
        }

        var records = new RaftRecords(Journal.Client).Export().ToList();
        empty();
        new JournalCopy(records, new RaftRecords(Journal.Client), default).Run();
        Start<Cart>();

        Fails(SendAs("bob", "t-1"), KeyReused);
        Fails(SendAs("ann", "t-1"), DoneWithoutAnswer, "has expired");
    }

    // That release compares whole fingerprints, but ignores the bytes behind an outcome.
    [Fact]
    public void Before_the_adoption_the_hashes_are_only_where_release_080_ignores_them()
    {
        End(SendAs("ann", "t-1"));

        var stored = End(Journal.Client.QueryAsync(new ReadOutcomes(Ann, [new("k")]), default)).Keys[0]!;

        Assert.Equal(Fingerprint.Of(Tea, Instance.Values.Serializer), stored.Fingerprint);
        Assert.Equal(
            Convert.ToHexString(Assert.IsType<Answered>(Replies[0]).Encode())
            + "00" + "96B0E89899BCF48C08" + "A0F0F2B2BCDEEBA84D",
            Convert.ToHexString(stored.Outcome!));
    }

    private void As(string? user, string? tenant = null) =>
        Headers = () => new() { ["user"] = user, ["tenant"] = tenant };

    private Task<int> SendAs(string? user, string? tenant = null)
    {
        As(user, tenant);
        return Send(Tea, "k");
    }
}
