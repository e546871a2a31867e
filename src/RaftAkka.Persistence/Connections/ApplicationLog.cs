using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The only service that a hosted server and client need: loggers. They write to the application's actor
/// system, because an application with plain HOCON has no host.
/// </summary>
internal sealed class ApplicationLog(ActorSystem application) : IServiceProvider, ILoggerFactory
{
    public object? GetService(Type serviceType) => serviceType == typeof(ILoggerFactory) ? this : null;

    public ILogger CreateLogger(string categoryName) =>
        new Logger(Logging.GetLogger(application, categoryName));

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    private sealed class Logger(ILoggingAdapter log) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(LevelOf(logLevel));

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            log.Log(LevelOf(logLevel), exception, "{0}", formatter(state, exception));

        private static Akka.Event.LogLevel LevelOf(LogLevel level) => level switch
        {
            >= LogLevel.Error => Akka.Event.LogLevel.ErrorLevel,
            LogLevel.Warning => Akka.Event.LogLevel.WarningLevel,
            LogLevel.Information => Akka.Event.LogLevel.InfoLevel,
            _ => Akka.Event.LogLevel.DebugLevel,
        };
    }
}
