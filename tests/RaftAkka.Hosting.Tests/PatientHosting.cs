using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

/// <summary>The limits of <see cref="Patience"/>, for each way of hosting.</summary>
internal static class PatientHosting
{
    /// <summary>The limits of Akka, and of the clients that read an application's HOCON.</summary>
    public static readonly string Hocon = $$"""
        {{Patience.Akka}}
        raft { {{Patience.Calls}} }
        akka.persistence.journal.raft { {{Patience.Calls}} }

        """;

    private static readonly TimeSpan DefaultTimeout =
        new RaftClientSettings { Cluster = default, Seeds = [] }.Timeout;

    /// <summary>For the host's stop, and for each client of its services that has no timeout set.</summary>
    public static IServiceCollection AddPatience(this IServiceCollection services) => services
        .Configure<HostOptions>(host => host.ShutdownTimeout = Patience.Limit)
        .ConfigureAll<RaftClientOptions>(client => client.Tune ??=
            settings => settings.Timeout == DefaultTimeout ? Patience.ForClient(settings) : settings);

    /// <summary>As <c>AddAkka</c>. The HOCON that a test prepends overrides these limits.</summary>
    public static IServiceCollection AddPatientAkka(
        this IServiceCollection services, string name, Action<AkkaConfigurationBuilder> configure) =>
        services.AddAkka(name, akka => configure(akka.AddHocon(Hocon, HoconAddMode.Prepend)));
}
