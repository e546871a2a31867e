using System.Text;
using Microsoft.Extensions.Hosting.Internal;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Repository.Tests;

/// <summary>The statuses that the template gives to the failures of aggregates.</summary>
public sealed class TemplateErrorsTests
{
    [Theory]
    [InlineData(AggregateFailure.Invalid, false, 400), InlineData(AggregateFailure.Invalid, true, 503)]
    [InlineData(AggregateFailure.Faulted, false, 500), InlineData(AggregateFailure.Faulted, true, 503)]
    [InlineData(AggregateFailure.KeyReused, false, 422), InlineData(AggregateFailure.Unavailable, false, 503)]
    [InlineData(AggregateFailure.EventsDeleted, false, 410)]
    [InlineData(AggregateFailure.HistoryReplaced, false, 503)]
    public async Task Only_what_may_pass_asks_for_a_retry(
        AggregateFailure failure, bool isTransient, int status)
    {
        var http = await AnswerAsync(new(failure, "No.") { IsTransient = isTransient }, "Production");

        Assert.Equal(
            (status, status == 503), (http.Response.StatusCode, http.Response.Headers.RetryAfter == "1"));
    }

    [Theory]
    [InlineData(AggregateFailure.Faulted, "Production", false)]
    [InlineData(AggregateFailure.Unavailable, "Production", false)]
    [InlineData(AggregateFailure.Invalid, "Production", true)]
    [InlineData(AggregateFailure.Faulted, "Development", true)]
    public async Task The_public_gets_no_reason_of_a_failure_in_the_server(
        AggregateFailure failure, string environment, bool hasReason)
    {
        var http = await AnswerAsync(new(failure, "ann@example.com"), environment);

        var body = Encoding.UTF8.GetString(((MemoryStream)http.Response.Body).ToArray());
        Assert.Equal(hasReason, body.Contains("ann@example.com", StringComparison.Ordinal));
    }

    private static async Task<HttpContext> AnswerAsync(AggregateCallException failure, string environment)
    {
        await using var services = new ServiceCollection().AddLogging()
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { EnvironmentName = environment })
            .BuildServiceProvider();
        var http = new DefaultHttpContext { RequestServices = services };
        http.Response.Body = new MemoryStream();
        await Shop.HttpErrors.AnswerErrorsAsync(http, _ => throw failure);
        return http;
    }
}
