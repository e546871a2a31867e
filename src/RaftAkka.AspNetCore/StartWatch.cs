using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.AspNetCore;

/// <summary>Recognizes configuration errors until the host has started.</summary>
internal sealed class StartWatch : IHostedService
{
    private const int ExitStatus = 2;

    private IHostApplicationLifetime? _host;

    public StartWatch Of(IHostApplicationLifetime host)
    {
        _host = host;
        return this;
    }

    /// <summary>
    /// Returns the message of a configuration error; null for other failures, or once the host has started.
    /// </summary>
    public string? Explain(Exception? failure) =>
        failure is null || _host is { ApplicationStarted.IsCancellationRequested: true }
            ? null
            : ConfigurationErrors.Explain(failure);

    /// <summary>This handler runs before the runtime prints an unhandled exception and aborts.</summary>
    public void ExitIfRefused(object sender, UnhandledExceptionEventArgs unhandled)
    {
        if (Explain(unhandled.ExceptionObject as Exception) is not { } message) return;

        Console.Error.WriteLine(message);
        Environment.Exit(ExitStatus);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
