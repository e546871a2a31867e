using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

/// <summary>Callers whose results arrived together continue on the thread pool.</summary>
public sealed class CompletionBatchTests
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private readonly ClientCall[] _calls = [.. Enumerable.Range(0, 100).Select(_ =>
        new ClientCall(ClientCallKind.Command, default, WaitMax, completesInBatch: true))];

    [Fact]
    public async Task Every_call_gets_its_own_result()
    {
        GiveOut();
        var results = await Task.WhenAll(_calls.Select(call => call.Outcome)).WaitAsync(WaitMax);
        Assert.Equal(Enumerable.Range(0, _calls.Length).Select(call => (byte)call), results.Select(result => result.Span[0]));
    }

    [Fact]
    public async Task The_dispatching_thread_does_not_run_the_callers_continuations()
    {
        using var isDispatched = new ManualResetEventSlim();
        var next = Waits();
        GiveOut();
        isDispatched.Set();   // This times out if the caller's continuation runs on the completing thread.
        await next.WaitAsync(WaitMax);

        async Task Waits()
        {
            await _calls[0].Outcome.ConfigureAwait(false);
            Assert.True(isDispatched.Wait(WaitMax));
        }
    }

    [Fact]
    public async Task A_caller_that_blocks_does_not_delay_other_results()
    {
        var first = BlocksForAll(_calls[0]);
        var third = BlocksForAll(_calls[2]);
        GiveOut();
        await first.WaitAsync(WaitMax);
        await third.WaitAsync(WaitMax);

        async Task BlocksForAll(ClientCall call)
        {
            await call.Outcome.ConfigureAwait(false);
#pragma warning disable xUnit1031   // The test needs a caller that blocks.
            Assert.True(Task.WaitAll([.. _calls.Select(other => other.Outcome)], WaitMax));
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
        together.Dispatch();

        Assert.Equal([7], (await _calls[0].Outcome.WaitAsync(WaitMax)).ToArray());
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => _calls[1].Outcome.WaitAsync(WaitMax));
    }

    private void GiveOut()
    {
        var together = new CompletionBatch(_calls.Length);
        for (var i = 0; i < _calls.Length; i++) _calls[i].CompleteTogether(new[] { (byte)i }, together);
        together.Dispatch();
    }
}
