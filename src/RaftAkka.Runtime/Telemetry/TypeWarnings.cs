using Akka.Event;

namespace RaftAkka.Telemetry;

/// <summary>A state machine or a client that may decode typed values.</summary>
internal interface IHasTypeWarnings
{
    /// <summary>Null if it has no log.</summary>
    TypeWarnings? TypeWarnings { get; }
}

/// <summary>
/// Tells the user of one server or client that a changed type may have changed a value. A log holds the same
/// case in many entries, so each subject is reported once. Thread-safe.
/// </summary>
/// <remarks>
/// A codec has no parameter for a log, and the application's own codec may call ours. So the caller of a
/// codec names the receiver of the warnings for its thread, with <see cref="Receive"/>.
/// </remarks>
internal sealed class TypeWarnings
{
    // The subjects contain names from the requests of any client.
    private const int SubjectsMax = 1000;

    private static readonly TypeWarnings OfProcess = new();

    [ThreadStatic]
    private static TypeWarnings? _current;

    private readonly HashSet<string> _reported = [];
    private Action<LogId, string> _write = (_, text) => Console.Error.WriteLine($"raft: {text}");

    /// <summary>The receiver for this thread. Without a log, warnings go to standard error.</summary>
    public static TypeWarnings Current => _current ?? OfProcess;

    /// <summary>Lets <paramref name="receiver"/> get this thread's warnings until the scope ends.</summary>
    public static Scope Receive(TypeWarnings? receiver)
    {
        var scope = new Scope(_current);
        _current = receiver;
        return scope;
    }

    /// <summary>Sends the warnings to the log of a server or client with this name.</summary>
    public TypeWarnings LogTo(ILoggingAdapter log, string owner)
    {
        lock (_reported) _write = (id, text) => log.Warning(id, "raft {0}: {1}", owner, text);
        return this;
    }

    public bool HasReported(string subject)
    {
        lock (_reported) return _reported.Contains(subject);
    }

    public void Warn(string subject, string text) => Warn(LogId.TypeChanged, subject, text);

    public void Warn(LogId id, string subject, string text)
    {
        lock (_reported)
            if (_reported.Count < SubjectsMax && _reported.Add(subject)) _write(id, text);
    }

    /// <summary>Restores the earlier receiver of its thread.</summary>
    internal readonly ref struct Scope(TypeWarnings? outer)
    {
        public void Dispose() => _current = outer;
    }
}
