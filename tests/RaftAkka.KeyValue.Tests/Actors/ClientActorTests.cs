using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.KeyValue.Actors;

namespace RaftAkka.KeyValue.Tests.Actors;

/// <summary>Replies, turns and watches of a client actor, while a probe plays the client below it.</summary>
public sealed class ClientActorTests : TimerlessTestKit
{
    private static readonly Put PutA = new("a", "1");

    private readonly StoreClient _machine = new(new Store());
    private readonly TestProbe _cluster;
    private readonly RaftClient _raft;
    private readonly IActorRef _store;

    public ClientActorTests()
    {
        _cluster = CreateTestProbe();
        _raft = new RaftClient(_cluster.Ref, Patience.Limit);
        _store = Sys.ActorOf(KeyValueClientActor.Props(_raft));
    }

    [Fact]
    public void Replies_keep_the_order_of_the_requests_and_their_correlation()
    {
        _store.Tell(new RaftRequest(PutA, "first"));
        _store.Tell(PutA);
        var (first, second) = (NextCall(), NextCall());

        second.LeaveUnknown("the leader died");
        first.Refuse("no leader");

        var reply = ExpectMsg<RaftReply>(reply => reply.Correlation is "first");
        Assert.IsType<CommandNotAppliedException>(Assert.IsType<Status.Failure>(reply.Message).Cause);
        ExpectFailure<OutcomeUnknownException>(PutA);
    }

    [Fact]
    public void A_query_waits_for_the_command_of_its_sender_but_not_for_that_of_another()
    {
        _store.Tell(PutA);
        _store.Tell(new Get("a"));
        _store.Tell(new RaftRequest(new Get("a")) { Consistency = ReadConsistency.Stale }, CreateTestProbe());
        var put = NextCall();
        Assert.Equal(ReadConsistency.Stale, NextCall().Consistency);

        Answer(put);
        Answer(NextCall());

        ExpectMsg(new GetResult("a", "1", ExpectMsg<KeyVersion>()));
    }

    [Fact]
    public void Commands_go_one_by_one_through_a_client_that_cannot_order_them()
    {
        var store = Sys.ActorOf(KeyValueClientActor.Props(new Decorator(_raft)));
        store.Tell(PutA);
        store.Tell(PutA);
        store.Tell(new Get("a"), CreateTestProbe());
        var first = NextCall();
        Assert.Equal(ClientCallKind.Query, NextCall().Kind);

        Answer(first);

        Assert.Equal(ClientCallKind.Command, NextCall().Kind);
    }

    [Fact]
    public void An_invalid_request_is_not_applied_and_the_actor_goes_on()
    {
        object[] invalid =
        [
            "hello", new Put("", "1"), new Put(null!, "1"), new Put("a", new byte[3 << 20]),
            new Transaction { Then = null! }, new LeaseGrant(TimeSpan.Zero), new ConfigureStore(null!),
        ];
        Assert.All(invalid, request =>
        {
            _store.Tell(request);
            ExpectFailure<CommandNotAppliedException>(request);
        });

        _store.Tell(new RaftRequest(PutA) { Timeout = TimeSpan.MinValue });
        ExpectMsg<RaftReply>(reply => reply.Message is Status.Failure { Cause: CommandNotAppliedException });
        _store.Tell(new WatchKeys("a", null!));
        ExpectMsg<Status.Failure>(failure => failure.Cause is QueryFailedException);
        Assert.False(_cluster.HasMessages);
    }

    [Fact]
    public void A_refusal_of_the_store_is_not_applied_and_an_unreadable_result_is_unknown()
    {
        var leased = PutA with { Lease = new LeaseId(7) };
        _store.Tell(leased);
        Answer(NextCall());
        var refused = ExpectFailure<CommandNotAppliedException>(leased);
        Assert.IsType<KeyValueRefusedException>(refused.InnerException);

        _store.Tell(PutA);
        NextCall().Complete("nonsense"u8.ToArray());
        ExpectFailure<OutcomeUnknownException>(PutA);
    }

    [Fact]
    public void A_stopped_actor_still_replies_to_what_it_has_received()
    {
        _store.Tell(new Get("a"));
        _store.Tell(PutA);
        Watch(_store).Tell(PoisonPill.Instance);
        ExpectTerminated(_store);

        Answer(NextCall());

        ExpectMsg(new GetResult("a", null));
        ExpectFailure<CommandNotAppliedException>(PutA);
    }

    [Fact]
    public async Task A_watch_and_its_poll_end_when_the_subscriber_stops()
    {
        var subscriber = CreateTestProbe();
        _store.Tell(new WatchKeys("a", subscriber));
        Answer(NextCall());
        var watch = Watch(ExpectMsg<WatchStarted>().Watch);
        var poll = NextCall();

        Sys.Stop(subscriber);

        ExpectTerminated(watch);
        await Assert.ThrowsAsync<CallCanceledException>(() => poll.Outcome);
    }

    private ClientCall NextCall() => _cluster.ExpectMsg<ClientCall>();

    private void Answer(ClientCall call) => call.Complete(call.Kind == ClientCallKind.Command
        ? _machine.ExecuteAsync(call.Body).Result
        : _machine.QueryAsync(call.Body, call.Consistency).Result);

    private T ExpectFailure<T>(object request) =>
        Assert.IsType<T>(ExpectMsg<Status.Failure>(failure => failure.State == request).Cause);

    internal sealed class Decorator(IRaftClient inner) : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
            inner.ExecuteAsync(command, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
            CancellationToken cancellationToken) =>
            inner.QueryAsync(query, consistency, timeout, cancellationToken);
    }
}
