using System.Diagnostics;

namespace RaftAkka.Telemetry;

/// <summary>
/// Creates the activities of traces. None becomes the thread's current activity: actors share threads, and a caller's
/// current activity is its own.
/// </summary>
/// <remarks>
/// Listeners are the application's code, and may run on a server's thread. Their exceptions are discarded: they must not
/// stop the server.
/// </remarks>
internal static class Traces
{
    private static readonly ActivitySource Source = new(RaftTelemetry.ActivitySourceName, ProgramVersion.Current);

    /// <summary>Whether there is a listener. Without one, no activity is created.</summary>
    public static bool IsListening => Source.HasListeners();

    /// <summary>Starts an activity below the thread's current one.</summary>
    /// <returns>Null without a listener.</returns>
    public static Activity? Start(string name, ActivityKind kind) => Start(name, kind, parent: default, at: default);

    /// <summary>Starts an activity below one of another thread or process.</summary>
    /// <returns>Null without a listener.</returns>
    public static Activity? Start(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset at = default)
    {
        var current = Activity.Current;
        try
        {
            // A default parent stands for the thread's current activity.
            return Source.StartActivity(name, kind, parent, startTime: at);
        }
        catch (Exception)
        {
            return null;   // See the class's remarks.
        }
        finally
        {
            Activity.Current = current;
        }
    }

    /// <summary>Ends an activity, on any thread.</summary>
    public static void End(Activity activity, DateTimeOffset? at = null)
    {
        var current = Activity.Current;
        if (at is { } time) activity.SetEndTime(time.UtcDateTime);
        try
        {
            activity.Stop();
        }
        catch (Exception)
        {
            // See the class's remarks.
        }
        finally
        {
            Activity.Current = current;
        }
    }

    /// <summary>Marks an activity as failed, as OpenTelemetry's conventions for errors ask.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="type">One of few values, such as an outcome or an exception's class.</param>
    /// <param name="description">The error's message.</param>
    public static Activity Fail(Activity activity, string type, string description) =>
        activity.SetStatus(ActivityStatusCode.Error, description).SetTag("error.type", type);

    /// <summary>Records a finished activity.</summary>
    public static void Record(string name, ActivityContext parent, DateTimeOffset began, DateTimeOffset ended)
    {
        if (Start(name, ActivityKind.Internal, parent, began) is { } activity) End(activity, ended);
    }
}
