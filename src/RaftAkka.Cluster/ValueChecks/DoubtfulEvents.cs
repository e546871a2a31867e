using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>
/// Warns once of each tuple or anonymous type that a class stores as an event. An <c>Apply</c> that ignores
/// unknown events would hide that mistake. It is thread-safe.
/// </summary>
internal sealed class DoubtfulEvents(ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<(Type Writer, Type Event), bool> _seen = new();

    public void Check(Type writer, object? stored)
    {
        if (stored?.GetType() is not { } type || _seen.ContainsKey((writer, type))) return;
        if (!_seen.TryAdd((writer, type), true)) return;

        var isAnonymous = type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
        if (isAnonymous || stored is ITuple || type.IsMadeFrom(typeof(KeyValuePair<,>)))
            log.Warning(
                LogId.DoubtfulEvent,
                "{0} stores {1} as one event, and Apply gets it as a whole. Store several events as a list, "
                + "and give each a named type, such as a record.",
                writer.Display(), isAnonymous ? "an anonymous object" : $"a {type.Display()}");
    }
}
