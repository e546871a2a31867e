using System.Diagnostics;

namespace RaftAkka.Telemetry;

/// <summary>
/// The names under which servers and clients publish metrics and traces. Pass them to OpenTelemetry:
/// <c>metrics.AddMeter(RaftTelemetry.MeterName)</c> and <c>traces.AddSource(RaftTelemetry.ActivitySourceName)</c>.
/// </summary>
public static class RaftTelemetry
{
    /// <summary>The name of the <see cref="System.Diagnostics.Metrics.Meter"/>.</summary>
    public const string MeterName = "RaftAkka";

    /// <summary>The name of the <see cref="ActivitySource"/>.</summary>
    public const string ActivitySourceName = "RaftAkka";
}
