using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>Commands that differ only in a static instance, or in the order of a dictionary.</summary>
public sealed class LookAlikeCommandTests : CartTest
{
    private const int BytesOf080 = 16;

    private static readonly Dispatch Fast = new(Speed.Fast);

    public LookAlikeCommandTests()
    {
        Start<Dispatcher>();
        Caller = NewCaller<Dispatcher>();
    }

    [Fact]
    public void Another_static_instance_is_another_command()
    {
        var (first, waiting) = (Send(Fast, "k"), Send(new Dispatch(Speed.Slow), "k"));

        Assert.Equal(1, End(first));
        Fails(waiting, AggregateFailure.KeyReused);
        Fails(Send(new Dispatch(Speed.Slow), "k"), AggregateFailure.KeyReused);
        Assert.Equal(1, End(Send(Fast, "k")));
    }

    [Fact]
    public void Another_order_of_an_ordered_dictionary_is_another_command()
    {
        End(Send(new Dispatch(Stops: new() { ["a"] = 1, ["b"] = 2 }), "k"));

        Fails(Send(new Dispatch(Stops: new() { ["b"] = 2, ["a"] = 1 }), "k"), AggregateFailure.KeyReused);
        Assert.Equal(1, End(Send(new Dispatch(Stops: new() { ["a"] = 1, ["b"] = 2 }), "k")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_retry_matches_if_release_080_has_sent_one_of_the_attempts(bool isFirstOld)
    {
        OnTheWay = request => isFirstOld ? AsOf080(request) : request;
        End(Send(Fast, "k"));

        OnTheWay = request => isFirstOld ? request : AsOf080(request);

        Assert.Equal(1, End(Send(Fast, "k")));
    }

    // That release compares whole fingerprints, but ignores the bytes behind a request and an outcome.
    [Fact]
    public async Task Release_080_finds_its_own_fingerprint_in_a_request_and_in_the_journal()
    {
        var serializer = new EnvelopeSerializer(Instance.System);
        var fingerprint = Fingerprint.Of(Fast, Instance.Values.Serializer);
        var request =
            new AggregateRequest(7, InputKind.Command, "a", new("k"), fingerprint, default, default);
        End(Send(Fast, "k"));

        var sent = serializer.ToBinary(new RequestEnvelope("0", request));
        var old = serializer.ToBinary(new RequestEnvelope("0", AsOf080(request)));
        var stored = await new JournalClient(Journal).QueryAsync(new ReadOutcomes(Ann, [new("k")]), default);

        Assert.Equal(old, sent[..old.Length]);
        Assert.Equal(fingerprint, ((RequestEnvelope)serializer.FromBinary(sent, "Q")).Request.Fingerprint);
        Assert.Equal(fingerprint[..BytesOf080], stored.Keys[0]!.Fingerprint);
        Assert.Equal("0BA9513B15926BCB34F0C2B117862B8A", Convert.ToHexString(fingerprint[..BytesOf080]));
    }

    private static AggregateRequest AsOf080(AggregateRequest request) =>
        request with { Fingerprint = request.Fingerprint[..BytesOf080] };

    internal sealed class Speed
    {
        public static readonly Speed Fast = new();
        public static readonly Speed Slow = new();
    }

    internal sealed record Dispatch(Speed? Speed = null, OrderedDictionary<string, int>? Stops = null)
        : ICommand<int>;

    private sealed class Dispatcher : Aggregate<int>
    {
        public Dispatcher()
            : base(0) => Handle<Dispatch, int>((_, _) => Store("sent").ThenAnswer(count => count));

        protected override int Apply(int state, object stored) => state + 1;
    }
}
