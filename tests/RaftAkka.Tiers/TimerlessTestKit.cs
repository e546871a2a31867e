using Akka.Configuration;

namespace RaftAkka.Tiers;

/// <summary>A TestKit for the first tier: its actors run on real threads, but no timer fires.</summary>
public abstract class TimerlessTestKit : PatientTestKit
{
    [Exempt(Need.RealTime, "Its scheduler stands still.")]
    protected TimerlessTestKit(Config? config = null)
        : base(TimerlessSystem.Settings.WithFallback(config ?? Config.Empty))
    {
    }
}
