using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Lifetime;

internal static class HealthQuestions
{
    /// <summary>Waits until a check has a status, and its description has all the texts.</summary>
    public static Task AwaitHealthAsync(
        this IHost host, string check, HealthStatus status, params string[] texts) => Within.Eventually(
            $"{check} is {status}, with: {string.Join(", ", texts)}",
            () => host.HealthAsync(check),
            seen => seen.Status == status
                && texts.All(text => seen.Description.Contains(text, StringComparison.Ordinal)));

    public static async Task<(HealthStatus Status, string Description)> HealthAsync(
        this IHost host, string check)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(registration => registration.Name == check);
        return (report.Entries[check].Status, report.Entries[check].Description ?? "");
    }
}
