using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Client;

/// <summary>Every call ends, whatever happens to the client.</summary>
public sealed class EveryCallEndsTests : ClientTest
{
    [Fact]
    public void Queued_requests_end_when_the_client_stops()
    {
        StartClient();
        var busy = new BusyActor(Client);
        var (status, snapshot) = (new StatusCall(Seconds(10)), new SnapshotCall("h1:1", Seconds(10)));
        var (members, change) = (new MembersCall([], Seconds(10)), new MembersCall([new MemberChange.Remove(N3.Id)], Seconds(10)));
        Submissions.Submit(status, () => busy);
        Submissions.Submit(snapshot, () => busy);
        Submissions.Submit(members, () => busy);
        Submissions.Submit(change, () => busy);

        // Both messages are in the mailbox before the actor handles the first one.
        var client = (IInternalActorRef)Client;
        Watch(client);
        client.Suspend();
        client.Tell(RequestsSubmitted.Instance);
        client.Tell(StopClient.Instance);
        client.Resume();
        ExpectTerminated(client);

        Assert.IsType<QueryFailedException>(status.Outcome.Exception!.InnerException);
        Assert.IsType<SnapshotFailedException>(snapshot.Outcome.Exception!.InnerException);
        Assert.IsType<QueryFailedException>(members.Outcome.Exception!.InnerException);
        Assert.IsType<OutcomeUnknownException>(change.Outcome.Exception!.InnerException);
    }

    [Fact]
    public void Requests_in_progress_end_when_the_client_stops()
    {
        StartClient();
        var status = new StatusCall(Seconds(10));
        Submissions.Submit(status, () => Client);
        Client.Tell(StopClient.Instance);

        Assert.IsType<QueryFailedException>(status.Outcome.Exception!.InnerException);
    }

    [Fact]
    public void Requests_end_when_the_client_fails()
    {
        StartClientWithSession();
        Call("a");
        N1.ExpectCommands();
        var status = new StatusCall(Seconds(10));
        Submissions.Submit(status, () => Client);
        Watch(Client);
        EventFilter.Exception<NullReferenceException>().Expect(1, () => N1.Says(new BatchResults(3, null!)));
        ExpectTerminated(Client);

        Assert.IsType<QueryFailedException>(status.Outcome.Exception!.InnerException);
    }

    [Fact]
    public async Task An_exception_in_the_server_lookup_is_logged_once_and_ends_the_calls()
    {
        var settings = new RaftClientSettings { Cluster = new ClusterId("orders"), Seeds = ["h1:1"] };
        var client = EventFilter.Error(contains: "threw for h1:1").ExpectOne(() =>
            RaftClient.Start(Sys, settings, _ => throw new InvalidOperationException("no such name")));
        var stopped = client.StopAsync();
        await stopped.WaitAsync(Patience.Limit);

        await Assert.ThrowsAsync<QueryFailedException>(() => client.StatusAsync());
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => client.ExecuteAsync(default));
    }

    [Fact]
    public async Task Disposing_a_client_stops_it()
    {
        var settings = new RaftClientSettings { Cluster = new ClusterId("orders"), Seeds = ["h1:1"] };
        var client = RaftClient.Start(Sys, settings, _ => ActorRefs.Nobody);
        client.Dispose();
        client.Dispose();

        await client.StopAsync().WaitAsync(Patience.Limit);
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => client.ExecuteAsync(default));
    }

    [Fact]
    public async Task Progress_is_reported_outside_the_client_and_in_order()
    {
        var member = new ClusterMember(N3.Id, "h3:1", MemberRole.Learner, 0);
        var call = new MembersCall([], Seconds(10));
        using var entered = new SemaphoreSlim(0);
        using var mayLeave = new SemaphoreSlim(0);
        var seen = new List<long>();
        var progress = new ThreadPoolProgress<ClusterMember>(new Handler(one =>
        {
            seen.Add(one.Behind);
            entered.Release();
            mayLeave.Wait(Patience.Limit);
        }), call.Fail);

        progress.Report(member with { Behind = 3 });
        Assert.True(await entered.WaitAsync(Patience.Limit));
        progress.Report(member with { Behind = 2 });   // Missed: the handler is still at work.
        progress.Report(member with { Behind = 1 });
        mayLeave.Release(2);
        Assert.True(await entered.WaitAsync(Patience.Limit));

        Assert.Equal([3, 1], seen);
    }

    [Fact]
    public async Task A_progress_handler_that_throws_ends_the_call()
    {
        var call = new MembersCall([], Seconds(10));
        new ThreadPoolProgress<ClusterMember>(new Handler(_ => throw new InvalidOperationException("mine")), call.Fail)
            .Report(new ClusterMember(N3.Id, "h3:1", MemberRole.Learner, 0));

        var failed = await Assert.ThrowsAsync<QueryFailedException>(() => call.Outcome.WaitAsync(Patience.Limit));
        Assert.IsType<InvalidOperationException>(failed.InnerException);
    }

    private sealed class Handler(Action<ClusterMember> report) : IProgress<ClusterMember>
    {
        public void Report(ClusterMember value) => report(value);
    }

    /// <summary>Handles no notification, like a busy actor.</summary>
    private sealed class BusyActor(IActorRef actor) : MinimalActorRef
    {
        public override ActorPath Path => actor.Path;

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
