using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Microsoft.Extensions.Logging;
using RaftAkka.Client;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace RaftAkka.Coordination.Store;

/// <summary>
/// A client with the <c>raft</c> section of the application's HOCON. It runs in an actor system of its own, so it does not depend on the
/// application's remoting, and can release leases after the application's actors have stopped.
/// </summary>
internal sealed class OwnClient
{
    private readonly ActorSystem _system;

    /// <exception cref="RaftConfigurationException">A setting is missing or invalid.</exception>
    public OwnClient(ActorSystem application, ILoggingAdapter log)
    {
        var all = application.Settings.Config;
        var config = all.HasPath("raft") ? ApplicationSystem.Part(all, "raft") : Config.Empty;
        var settings = RaftConfiguration.ClientSettings(config, $"The Raft lease of the actor system '{application.Name}'");
        _system = OwnSystem.StartClient(LocalAddress.Towards(settings.Seeds), config, new ApplicationLog(log));
        Client = RaftClient.Start(_system, settings, "client");
    }

    public RaftClient Client { get; }

    public void Stop() => StopAsync().Wait(OwnSystem.StopTimeout);

    private async Task StopAsync()
    {
        await Client.StopAsync().ConfigureAwait(false);
        await _system.Terminate().ConfigureAwait(false);
    }

    /// <summary>Passes the client's warnings and errors to the log of the application's actor system.</summary>
    private sealed class ApplicationLog(ILoggingAdapter log) : ILoggerFactory, ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Error) log.Error(exception, "{0}", formatter(state, exception));
            else log.Warning(exception, "{0}", formatter(state, exception));
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The actor system's loggers get the log.");

        public void Dispose()
        {
        }
    }
}
