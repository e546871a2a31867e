using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace RaftAkka.TestKit.Engine;

/// <summary>Timers and clocks of one host, in virtual time. A skewed host's clock runs faster or slower.</summary>
internal sealed class SimulatedScheduler(Config config, ILoggingAdapter log)
    : VirtualScheduler(config, log), IDateTimeOffsetNowTimeProvider
{
    private readonly Host _host = Host.Running;

    public override TimeSpan MonotonicClock => _host.ReadClock();

    // Metrics read this clock. So it draws nothing from the seed: a run is the same with and without them.
    public override TimeSpan HighResMonotonicClock => _host.Clock;

    protected override DateTimeOffset TimeNow => SimulatedClock.Epoch + _host.Clock + _host.CalendarOffset;

    protected override void Schedule(TimeSpan delay, Action action) => _host.SetTimer(delay, action);
}
