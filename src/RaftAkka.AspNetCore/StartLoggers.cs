using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;

namespace RaftAkka.AspNetCore;

/// <summary>Keeps the stack trace of a configuration error out of the log, while the host starts.</summary>
/// <param name="loggers">The application's own factory, which the container disposes.</param>
/// <param name="start">Recognizes the errors.</param>
internal sealed class StartLoggers(ILoggerFactory loggers, StartWatch start) : ILoggerFactory
{
    private const string AkkasService = "Akka.Hosting.AkkaHostedService";
    private const string HostsFailure = "HostedServiceStartupFaulted";

    public ILogger CreateLogger(string categoryName) =>
        new Logger(loggers.CreateLogger(categoryName), start, categoryName == AkkasService);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class Logger(ILogger logger, StartWatch start, bool isOfAkkasService) : ILogger
    {
        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (start.Explain(exception) is not { } message)
            {
                logger.Log(logLevel, eventId, state, exception, formatter);
                return;
            }

            // Throw from here, because after this call Akka's service would print the trace to the console,
            // and then rethrow.
            if (isOfAkkasService) ExceptionDispatchInfo.Throw(exception!);

            // The host rethrows too. Any other component may continue after its error, so its message is
            // still logged.
            if (eventId.Name != HostsFailure) logger.Log(logLevel, eventId, message, null, (text, _) => text);
        }

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull =>
            logger.BeginScope(state);
    }
}
