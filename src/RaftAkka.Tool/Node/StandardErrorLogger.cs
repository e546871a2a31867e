using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Tool.Node;

/// <summary>
/// Writes Akka's log to standard error, one line per event, without stack traces. Standard output is reserved
/// for the ready line.
/// </summary>
internal sealed class StandardErrorLogger : LoggerActor
{
    private const string LevelKey = "raftakka.log.level";
    private const string FormatKey = "raftakka.log.format";

    private readonly LogFilter _filter = new(TimeProvider.System);
    private readonly LogFormat _format;
    private readonly LogLevel _configured;
    private LogLevel _level;

    public StandardErrorLogger()
    {
        var config = Context.System.Settings.Config;
        _format = Enum.Parse<LogFormat>(config.GetString(FormatKey));
        _configured = _level = Logging.LogLevelFor(config.GetString(LevelKey));
    }

    /// <summary>
    /// The configuration that makes this the only logger of an actor system. Akka's adapters keep the level that was in
    /// effect when they were created. So Akka's level is always the lowest, and this actor applies the one that counts,
    /// which can change.
    /// </summary>
    public static string Hocon(LogLevel level, LogFormat format) =>
        $"""
        akka.loggers = ["{typeof(StandardErrorLogger).FullName}, {typeof(StandardErrorLogger).Assembly.GetName().Name}"]
        akka.loglevel = DEBUG
        akka.stdout-loglevel = OFF
        {LevelKey} = {LogLine.Name(level)}
        {FormatKey} = {format}
        """;

    /// <summary>Switches debug messages on, or back to the configured level.</summary>
    public static void ToggleDebug(ActorSystem system) => system.EventStream.Publish(Toggle.Instance);

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(Toggle));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case InitializeLogger: Sender.Tell(new LoggerInitialized()); break;
            case LogEvent @event: OnLogEvent(@event); break;
            case Toggle: OnToggle(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnToggle()
    {
        _level = _level == LogLevel.DebugLevel ? _configured : LogLevel.DebugLevel;
        Write(DateTime.UtcNow, LogLevel.InfoLevel, Self.Path.ToString(), $"the log level is now {LogLine.Name(_level)}");
    }

    private void OnLogEvent(LogEvent @event)
    {
        var level = @event.LogLevel();
        if (level < _level) return;

        var text = Text(@event);
        if (StopsTheNode(@event) || (_level > LogLevel.DebugLevel && _filter.Suppresses(level, @event.LogSource, text))) return;

        Write(@event.Timestamp, level, @event.LogSource, text, LogIds.Of(@event));
    }

    private void Write(DateTime time, LogLevel level, string source, string text, LogId? id = null) =>
        Console.Error.WriteLine(LogLine.Write(_format, time, level, source, text, id));

    // The process writes this error once, as its last line. The node and its supervisor would repeat it. A
    // failed client session only stops itself, so its error is logged here.
    private static bool StopsTheNode(LogEvent @event) =>
        @event is { Cause: not null } and Error
        && @event.LogSource.Contains("/user/", StringComparison.Ordinal)
        && !@event.LogSource.Contains("/sessions/", StringComparison.Ordinal);

    // The transport puts whole stack traces into its messages. Only their lines begin with "   at ".
    private static string Text(LogEvent @event)
    {
        var message = @event.Message?.ToString() ?? "";
        var text = @event.Cause is { } cause && !message.Contains(cause.Message, StringComparison.Ordinal)
            ? $"{message}: {cause.Message}"
            : message;
        return text.Contains("\n   at ", StringComparison.Ordinal)
            ? string.Join('\n', text.Split('\n').Where(line => !line.StartsWith("   at ", StringComparison.Ordinal)))
            : text;
    }

    private sealed class Toggle
    {
        public static readonly Toggle Instance = new();
    }
}
