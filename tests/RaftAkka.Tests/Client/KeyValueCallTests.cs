using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Platform;
using RaftAkka.Settings;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Client;

/// <summary>
/// The key-value client's calls before and after the client's actor, which is suspended: the test takes each
/// call from its queue. <see cref="AllocationTests"/> counts the part in between. The tests run alone,
/// because a listener to metrics or traces anywhere in the process makes calls take another way.
/// </summary>
[Collection(nameof(KeyValueCallTests))]
[CollectionDefinition(nameof(KeyValueCallTests), DisableParallelization = true)]
public sealed class KeyValueCallTests : StillTestKit
{
    private static readonly KeyVersion Version = new(1, 2, 2);

    private readonly byte[] _key = "bench/000001"u8.ToArray();
    private readonly byte[] _value = new byte[256];
    private readonly RaftClient _client;
    private readonly KeyValueClient _store;

    public KeyValueCallTests()
    {
        var settings = new RaftClientSettings { Cluster = new ClusterId("orders"), Seeds = ["h1:1"] };
        _client = RaftClient.Start(Sys, settings, _ => ActorRefs.Nobody, "client");
        _store = new KeyValueClient(_client);
        ((IInternalActorRef)((ExtendedActorSystem)Sys).Guardian.GetChild(["client"])).Suspend();
    }

    // The margins are smaller than another task for each call.
    [Fact]
    [Needs(Need.Machine)]
    public void A_put_stays_within_its_budget() =>
        Assert.InRange(BytesEach(() => _store.PutAsync(_key, _value), Reply.Put(Version)), 1, 300);

    [Fact]
    [Needs(Need.Machine)]
    public void A_get_stays_within_its_budget()
    {
        var writer = new GrowingWriter();
        writer.U8(Reply.FormatVersion);
        writer.U8((byte)ReplyStatus.Done);
        writer.I64(2);
        writer.Flag(true);
        foreach (var revision in (long[])[1, 2, 2]) writer.I64(revision);
        writer.Value(_value);

        Assert.InRange(BytesEach(() => _store.GetAsync(_key), writer.Done()), 1, 680);
    }

    [Fact]
    public async Task A_put_returns_its_buffer_when_it_has_its_result()
    {
        var put = _store.PutAsync(_key, _value);
        var call = TakeCall();
        Assert.Equal(Request.Put(_key, _value), call.Body.ToArray());

        call.Deliver(Reply.Put(Version));

        Assert.False(call.Body.Span.ContainsAnyExcept(BufferPool.Poison));
        Assert.Equal(Version, await put);
    }

    [Fact]
    public async Task A_canceled_put_keeps_its_buffer_and_its_exception()
    {
        using var source = new CancellationTokenSource();
        var put = _store.PutAsync(_key, _value, cancellationToken: source.Token);
        var call = TakeCall();

        await source.CancelAsync();

        var canceled = await Assert.ThrowsAsync<CallCanceledException>(() => put);
        Assert.Equal((true, source.Token), (put.IsCanceled, canceled.CancellationToken));
        Assert.Equal(Request.Put(_key, _value), call.Body.ToArray());
    }

    [Fact]
    public async Task A_refusal_of_the_store_fails_the_task()
    {
        var put = _store.PutAsync(_key, _value);
        TakeCall().Deliver(Reply.Refused(ReplyStatus.StoreFull));

        await Assert.ThrowsAsync<KeyValueRefusedException>(() => put);
    }

    [Fact]
    public async Task A_probe_may_keep_the_bytes_of_a_put()
    {
        var put = new KeyValueClient(new RaftClient(TestActor, Patience.Limit)).PutAsync(_key, _value);
        var call = ExpectMsg<ClientCall>();
        call.Complete(Reply.Put(Version));

        Assert.Equal(Version, await put);
        Assert.Equal(Request.Put(_key, _value), call.Body.ToArray());
    }

    private long BytesEach(Func<Task> start, byte[] reply)
    {
        const int Calls = 100;
        Run();   // Fills the pool.

        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Calls; i++) Run();
        return (GC.GetAllocatedBytesForCurrentThread() - before) / Calls;

        void Run()
        {
            var task = start();
            TakeCall().Deliver(reply);
            Assert.True(task.IsCompletedSuccessfully);
        }
    }

    private ClientCall TakeCall()
    {
        Assert.True(_client.Submissions.TryTake(out var request));
        return (ClientCall)request;
    }
}
