using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

public sealed class BusyPollingTests
{
    private readonly BusyPolling _polling = new();

    [Fact]
    public void A_light_load_never_polls_although_each_request_has_several_packets() =>
        Assert.DoesNotContain(true, Pauses(times: 100, 2000, 50, 50, 50, 50, 50));

    [Fact]
    public void Writes_that_wait_for_their_disks_never_poll() =>
        Assert.DoesNotContain(true, Pauses(times: 100, 500, 50, 50, 50));

    [Fact]
    public void A_series_of_packets_polls_and_survives_one_that_is_late()
    {
        Pauses(times: 100, 100);

        Assert.Equal([true], Pauses(times: 1, 400));
    }

    [Fact]
    public void Polling_ends_with_the_series()
    {
        Pauses(times: 100, 100);

        Assert.Equal([false, false], Pauses(times: 1, 50_000, 50));
    }

    private List<bool> Pauses(int times, params int[] microseconds) =>
    [
        .. Enumerable.Repeat(microseconds, times).SelectMany(pauses => pauses).Select(pause =>
        {
            _polling.OnPacket(TimeSpan.FromMicroseconds(pause));
            return _polling.PaysOff;
        }),
    ];
}
