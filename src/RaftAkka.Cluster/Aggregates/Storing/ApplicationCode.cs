using System.Collections.Concurrent;
using System.Reflection;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed.Code;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Identifies the code that computes the states of each class of aggregates. Thread-safe.</summary>
/// <param name="payloads">Provides the typed values and the upcaster.</param>
/// <param name="journal">The section of the journal's plugin, with its event adapters.</param>
/// <param name="entry">The program, which provides the aggregates' services; null if unknown.</param>
internal sealed class ApplicationCode(Payloads payloads, Config journal, Assembly? entry)
{
    private readonly ReadingCode _reading = new(payloads, journal, entry);
    private readonly ConcurrentDictionary<Type, CodeHash> _hashes = new();

    public CodeHash HashOf(Type aggregate, Type state) => _hashes.GetOrAdd(aggregate, _ =>
    {
        var roots = _reading.NewRoots();
        roots.Assemblies.Add(aggregate.Assembly);
        roots.Add(new Service(aggregate, Creator.Container) { AddsHandlers = true });
        roots.Members.Add(state);
        return CodeHash.Of(roots);
    });

    /// <summary>The id also covers the initial state's value, which a setting may change.</summary>
    /// <param name="type">The class.</param>
    /// <param name="log">Gets the reason if the hash has to cover the whole build.</param>
    public CodeId IdOf(AggregateType type, ILoggingAdapter log)
    {
        var code = HashOf(type.Class, type.State);
        if (code.WholeBuildReason is { } reason)
            log.Info(
                "{0} replays its events after each new build, because {1}.", type.Class.Display(), reason);
        return CodeId.Of($"{code.Text} {InitialStateCheck.HashOf(type, payloads.TypedValues!):x}");
    }
}
