using System.Diagnostics;
using OpenTelemetry;

namespace Shop;

/// <summary>Drops the HTTP calls outside of any trace, such as the uploads of backups.</summary>
public sealed class BackgroundCalls : BaseProcessor<Activity>
{
    public const string Source = "System.Net.Http";

    public override void OnStart(Activity data)
    {
        if (data.Source.Name == Source && data.ParentId is null)
            data.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
    }
}
