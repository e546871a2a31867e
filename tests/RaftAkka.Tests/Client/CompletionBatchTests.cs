using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>Callers whose results arrived together continue on other threads.</summary>
public sealed class CompletionBatchTests
{
    private readonly ClientCall[] _calls = [.. Enumerable.Range(0, 100).Select(_ =>
        new ClientCall(ClientCallKind.Command, default, Patience.Limit, completesInBatch: true))];

    [Fact]
    public async Task Every_call_gets_its_own_result()
    {
        GiveOut();
        var results = await Task.WhenAll(_calls.Select(call => call.Outcome)).WaitAsync(Patience.Limit);
        Assert.Equal(Enumerable.Range(0, _calls.Length).Select(call => (byte)call), results.Select(result => result.Span[0]));
    }

    [Fact]
    public async Task The_dispatching_thread_does_not_run_the_callers_continuations()
    {
        using var isDispatched = new ManualResetEventSlim();
        var next = Waits();
        GiveOut();
        isDispatched.Set();   // This times out if the caller's continuation runs on the completing thread.
        await next.WaitAsync(Patience.Limit);

        async Task Waits()
        {
            await _calls[0].Outcome.ConfigureAwait(false);
            Assert.True(isDispatched.Wait(Patience.Limit));
        }
    }

    [Fact]
    public async Task A_caller_that_blocks_does_not_delay_other_results()
    {
        var first = BlocksForAll(_calls[0]);
        var third = BlocksForAll(_calls[2]);
        GiveOut();
        await first.WaitAsync(Patience.Limit);
        await third.WaitAsync(Patience.Limit);

        async Task BlocksForAll(ClientCall call)
        {
            await call.Outcome.ConfigureAwait(false);
#pragma warning disable xUnit1031   // The test needs a caller that blocks.
            Assert.True(Task.WaitAll([.. _calls.Select(other => other.Outcome)], Patience.Limit));
#pragma warning restore xUnit1031
        }
    }

    [Fact]
    public async Task A_call_has_one_outcome_which_is_decided_before_its_task_completes()
    {
        var together = new CompletionBatch(2);
        _calls[0].CompleteTogether(new byte[] { 7 }, together);
        Assert.True(_calls[0].HasEnded);
        Assert.False(_calls[0].Outcome.IsCompleted);

        _calls[0].LeaveUnknown("too late");
        _calls[1].Refuse("first");
        _calls[1].CompleteTogether(default, together);
        together.Dispatch(runsNoUserCode: true);

        Assert.Equal([7], (await _calls[0].Outcome.WaitAsync(Patience.Limit)).ToArray());
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => _calls[1].Outcome.WaitAsync(Patience.Limit));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(100, 0)]
    [InlineData(100, 99)]
    public async Task A_caller_that_blocks_for_its_next_call_gets_it_sent(int results, int caller)
    {
        using var actor = new NotifiedActor();
        var next = CallsAndBlocks();
        GiveOut(results);
        await next.WaitAsync(Patience.Limit);

        async Task CallsAndBlocks()
        {
            await _calls[caller].Outcome.ConfigureAwait(false);
            CompletionBatch.Notify(actor, runsNoUserCode: () => false);
            Assert.True(actor.Notified.Wait(Patience.Limit));
        }
    }

    [Fact]
    public async Task An_actor_that_runs_inside_a_caller_does_not_see_its_async_locals()
    {
        using var actor = new NotifiedActor();
        var next = Calls();
        GiveOut(results: 1);
        await next.WaitAsync(Patience.Limit);

        Assert.Null(actor.Seen);

        async Task Calls()
        {
            await _calls[0].Outcome.ConfigureAwait(false);
            actor.Local.Value = "the caller's";
            CompletionBatch.Notify(actor, runsNoUserCode: () => true);
            Assert.Equal((true, "the caller's"), (actor.Notified.IsSet, actor.Local.Value));
        }
    }

    private void GiveOut(int results = 100)
    {
        var together = new CompletionBatch(results);
        for (var i = 0; i < results; i++) _calls[i].CompleteTogether(new[] { (byte)i }, together);
        together.Dispatch(runsNoUserCode: true);
    }

    private sealed class NotifiedActor : MinimalActorRef, IDisposable
    {
        public ManualResetEventSlim Notified { get; } = new();

        public AsyncLocal<string?> Local { get; } = new();

        public string? Seen { get; private set; }

        public override ActorPath Path => ActorRefs.Nobody.Path;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        public void Dispose() => Notified.Dispose();

        protected override void TellInternal(object message, IActorRef sender)
        {
            Seen = Local.Value;
            Notified.Set();
        }
    }
}
