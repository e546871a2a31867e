using Akka.Configuration;

namespace RaftAkka.Tiers;

/// <summary>Akka's TestKit with real threads and timers, and the limits of <see cref="Patience"/>.</summary>
public abstract class PatientTestKit(Config? config = null, string? systemName = null)
    : Akka.TestKit.Xunit2.TestKit((config ?? Config.Empty).WithFallback(Patience.Akka), systemName);
