using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Tool.Live;

namespace RaftAkka.AspNetCore;

/// <summary>
/// Responds with the results of this instance's health checks. Their descriptions can contain users' data.
/// </summary>
internal static class HealthRoute
{
    private static readonly Refusal NoChecks = new(
        StatusCodes.Status503ServiceUnavailable,
        "The application has no health checks. Call AddHealthChecks on its services.");

    public static async Task SendAsync(HttpContext context)
    {
        if (context.RequestServices.GetService<HealthCheckService>() is not { } checks)
        {
            await NoChecks.SendAsync(context);
            return;
        }

        var report = await checks.CheckHealthAsync(context.RequestAborted);
        if (report.Status == HealthStatus.Unhealthy)
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;

        var reasons = report.Entries.ToDictionary(
            check => check.Key, check => new { Status = $"{check.Value.Status}", check.Value.Description });
        await LivePage.SendJsonAsync(
            context, JsonSerializer.SerializeToUtf8Bytes(reasons, JsonSerializerOptions.Web));
    }
}
