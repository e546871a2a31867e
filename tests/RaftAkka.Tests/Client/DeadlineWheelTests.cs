using RaftAkka.Client;

namespace RaftAkka.Tests.Client;

public sealed class DeadlineWheelTests
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(3);

    private readonly DeadlineWheel _wheel = new(Start);

    [Theory]
    [InlineData(1)]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(1001)]
    [InlineData(90_000)]   // Several turns of the ring.
    public void A_call_is_due_after_its_deadline_and_at_most_one_tick_later(int milliseconds)
    {
        var call = Add(milliseconds);
        var passed = Enumerable.Range(0, int.MaxValue).First(time => Due(time).Count > 0);

        Assert.InRange(passed, milliseconds, milliseconds + DeadlineWheel.Tick.TotalMilliseconds);
        Assert.Equal(DeadlineWheel.NoSlot, call.Slot);
    }

    [Fact]
    public void A_removed_call_is_never_due()
    {
        var calls = new[] { Add(100), Add(100), Add(100) };
        _wheel.Remove(calls[1]);
        _wheel.Remove(calls[1]);   // The second call has no effect.

        Assert.Equal([calls[2], calls[0]], Due(200));
    }

    [Fact]
    public void After_a_long_silence_every_due_call_is_found_once()
    {
        var calls = Enumerable.Range(1, 3000).Select(i => Add(i * 10)).ToHashSet();
        var due = Due(30_000);
        Assert.Equal(calls, due.ToHashSet());
        Assert.Equal(3000, due.Count);
        Assert.Empty(Due(60_000));
    }

    [Fact]
    public void A_deadline_in_the_past_is_due_at_the_next_tick()
    {
        Due(500);
        Add(-5);
        Assert.Single(Due(520));
    }

    private ClientCall Add(int milliseconds)
    {
        var call = new ClientCall(ClientCallKind.Query, default, default)
        {
            Deadline = Start + TimeSpan.FromMilliseconds(milliseconds),
        };
        _wheel.Add(call);
        return call;
    }

    private List<ClientCall> Due(int milliseconds)
    {
        var due = new List<ClientCall>();
        _wheel.TakeDue(Start + TimeSpan.FromMilliseconds(milliseconds), due);
        return due;
    }
}
