using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace RaftAkka.Hosting.Health;

/// <summary>A projection or a view that a node runs, with its health check.</summary>
/// <param name="Kind"><see cref="Projection"/> or <see cref="View"/>.</param>
/// <param name="Name">Its name.</param>
/// <param name="CheckAsync">Judges it by its own options.</param>
internal sealed record EventConsumer(
    string Kind, string Name, Func<CancellationToken, Task<HealthCheckResult>> CheckAsync)
{
    public const string Projection = "projection";
    public const string View = "view";

    public string Key => KeyOf(Kind, Name);

    /// <summary>The <see cref="Finding.Key"/> of its problem, whoever reports that.</summary>
    public static string KeyOf(string kind, string name) => $"{kind}/{name}";
}
