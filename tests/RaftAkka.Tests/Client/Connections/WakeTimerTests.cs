using RaftAkka.Client.Connections;

namespace RaftAkka.Tests.Client.Connections;

public sealed class WakeTimerTests
{
    private readonly ClientFixture _client = new();

    [Fact]
    public void The_timer_moves_to_an_earlier_time_and_never_to_a_later_one()
    {
        WakeIn(100);
        WakeIn(50);
        WakeIn(200);

        _client.Pass(49);
        _client.Self.HearsNothing();

        _client.Pass(1);
        Assert.True(_client.Parts.Timer.TryAccept(_client.Self.Hears<WakeTimer.Tick>()));

        _client.Pass(1000);
        _client.Self.HearsNothing();
    }

    [Fact]
    public void A_replaced_tick_in_the_mailbox_is_ignored()
    {
        WakeIn(100);
        _client.Pass(100);
        WakeIn(-1);   // An earlier time, before the client has handled its tick.

        Assert.False(_client.Parts.Timer.TryAccept(_client.Self.Hears<WakeTimer.Tick>()));

        _client.Pass(1);
        Assert.True(_client.Parts.Timer.TryAccept(_client.Self.Hears<WakeTimer.Tick>()));
    }

    private void WakeIn(int milliseconds) =>
        _client.Parts.Timer.WakeBy(_client.Context.Now + TimeSpan.FromMilliseconds(milliseconds));
}
