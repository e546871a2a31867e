using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftAkka.Cluster.Tests;

/// <summary>The limits of <see cref="Patience"/>, in the sections and options of an application.</summary>
internal static class PatientApplication
{
    /// <summary>The limits of Akka, and those of the journal's calls and recoveries.</summary>
    public static readonly string Journal = $$"""
        {{Patience.Akka}}
        akka.persistence.journal.raft {
          {{Patience.Calls}}
          recovery-event-timeout = {{Patience.Limit.TotalSeconds}} s
        }

        """;

    /// <summary>For the two groups of an application with several servers.</summary>
    public static readonly string Elections = $"akka.raft-cluster {{ {Patience.Elections} }}";

    /// <summary>The value of a tool's option <c>--timeout</c>.</summary>
    public static readonly string ToolTimeout = $"{Patience.Limit.TotalSeconds}s";

    private static readonly string BothGroups = $"{Journal}akka.raft-cluster {{ {Patience.Calls} }}";

    /// <summary>As <c>AddAkka</c>. The HOCON that a test prepends overrides these limits.</summary>
    public static IServiceCollection AddPatientAkka(
        this IServiceCollection services, string name, Action<AkkaConfigurationBuilder> configure) => services
        .Configure<HostOptions>(host => host.ShutdownTimeout = Patience.Limit)
        .AddAkka(name, akka => configure(akka.AddHocon(BothGroups, HoconAddMode.Prepend)));
}
