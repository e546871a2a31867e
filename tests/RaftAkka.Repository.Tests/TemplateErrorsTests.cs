using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Repository.Tests;

/// <summary>The statuses that the template gives to the failures of aggregates.</summary>
public sealed class TemplateErrorsTests
{
    [Theory]
    [InlineData(AggregateFailure.Invalid, false, 400), InlineData(AggregateFailure.Invalid, true, 503)]
    [InlineData(AggregateFailure.Faulted, false, 500), InlineData(AggregateFailure.Faulted, true, 503)]
    [InlineData(AggregateFailure.KeyReused, false, 422), InlineData(AggregateFailure.Unavailable, false, 503)]
    public async Task Only_what_may_pass_asks_for_a_retry(
        AggregateFailure failure, bool isTransient, int status)
    {
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        var http = new DefaultHttpContext { RequestServices = services };

        await Shop.HttpErrors.AnswerErrorsAsync(
            http, _ => throw new AggregateCallException(failure, "No.") { IsTransient = isTransient });

        Assert.Equal(
            (status, status == 503), (http.Response.StatusCode, http.Response.Headers.RetryAfter == "1"));
    }
}
