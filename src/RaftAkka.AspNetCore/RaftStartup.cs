using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftAkka.AspNetCore;

/// <summary>Controls how an application exits if it cannot start.</summary>
public static class RaftStartup
{
    /// <summary>
    /// If startup fails with a configuration error, the process writes one message to standard error and
    /// exits with code 2, as <c>raftakka node</c> does. It neither prints nor logs a stack trace.
    /// </summary>
    /// <remarks>
    /// A configuration error is a setting that RaftAkka, Akka.NET or .NET's options refuse, or an address or
    /// a data directory that cannot be used. Other failures keep their stack traces. Code that catches the
    /// exception, such as a test, still gets it. Call this first, but after a call that replaces
    /// <see cref="ILoggerFactory"/>.
    /// </remarks>
    /// <param name="builder">The application's builder.</param>
    public static void ExitOnConfigurationError(this IHostApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var start = new StartWatch();
        AppDomain.CurrentDomain.UnhandledException += start.ExitIfRefused;
        builder.Services.AddLogging()
            .AddHostedService(services => start.Of(services.GetRequiredService<IHostApplicationLifetime>()));

        // Re-register the application's own factory as a keyed service, so that the container still creates
        // and disposes it.
        var own = builder.Services.Last(
            service => service.ServiceType == typeof(ILoggerFactory) && !service.IsKeyedService);
        builder.Services.Add(own switch
        {
            { ImplementationType: { } type } => new(typeof(ILoggerFactory), start, type, own.Lifetime),
            { ImplementationFactory: { } create } =>
                new(typeof(ILoggerFactory), start, (services, _) => create(services), own.Lifetime),
            _ => new ServiceDescriptor(typeof(ILoggerFactory), start, own.ImplementationInstance!),
        });
        builder.Services.Remove(own);
        builder.Services.AddSingleton<ILoggerFactory>(
            services => new StartLoggers(services.GetRequiredKeyedService<ILoggerFactory>(start), start));
    }
}
