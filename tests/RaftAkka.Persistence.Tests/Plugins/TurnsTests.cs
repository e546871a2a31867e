using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Tests.Plugins;

public sealed class TurnsTests
{
    private readonly Turns _turns = new();

    [Fact]
    public async Task A_turn_begins_after_the_earlier_ones_of_its_own_id()
    {
        var (first, second, third) = (_turns.Take("a"), _turns.Take("a"), _turns.Take("a"));
        using var other = _turns.Take("b");
        Assert.True(first.Begun.IsCompleted && other.Begun.IsCompleted);
        Assert.False(second.Begun.IsCompleted);

        first.Dispose();
        await second.Begun.WaitAsync(Patience.Limit);
        Assert.False(third.Begun.IsCompleted);

        second.Dispose();
        await third.Begun.WaitAsync(Patience.Limit);
    }

    [Fact]
    public async Task The_end_waits_for_a_running_call_even_if_that_fails_and_for_no_later_one()
    {
        var failure = new TaskCompletionSource();
        var running = _turns.RunAsync("a", () => failure.Task);
        var ended = _turns.EndedAsync("a");
        var later = _turns.Take("a");
        Assert.False(ended.IsCompleted);

        failure.SetException(new IOException());

        await Assert.ThrowsAsync<IOException>(() => running);
        await ended.WaitAsync(Patience.Limit);
        later.Dispose();
        Assert.True(_turns.EndedAsync("a").IsCompleted);
    }
}
