using System.Collections.Concurrent;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Capturing;

/// <summary>Which state of a changed object is stored.</summary>
internal enum StoredState
{
    AtCall,
    Last,
}

/// <summary>
/// Warns that an application has changed an object after its call. A handler does that for every event, so
/// each type gets one warning for each state that is stored. Thread-safe.
/// </summary>
/// <param name="subject">Names such an object, at the beginning of a sentence.</param>
/// <param name="log">The application's log.</param>
internal sealed class ChangeWarnings(string subject, ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<(Type, StoredState), bool> _reported = new();

    public void Warn(Capture capture, ObjectChange change, StoredState stored)
    {
        var type = capture.State.Value!.GetType();
        if (!_reported.TryAdd((type, stored), true)) return;

        // Of a hidden part, only the bytes are known. An adapter or a serializer can vary those by itself.
        var finding = change == ObjectChange.Unknown ? "may have changed" : "has changed";
        var state = stored == StoredState.AtCall ? "its state at the call" : "its last state";
        log.Warning(
            LogId.ObjectChanged,
            "{0} for \"{1}\", a {2}, {3} since the call that took it. RaftAkka stores {4}. Complete the "
            + "object before the call, and then leave it and its parts unchanged. This warning is not "
            + "repeated for that type.",
            subject, MessageText.Line(capture.Destination), type, finding, state);
    }
}
