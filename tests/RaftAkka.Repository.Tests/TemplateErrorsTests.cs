using System.Text;
using Microsoft.Extensions.Hosting.Internal;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Repository.Tests;

/// <summary>The statuses that the template gives to the failures of aggregates.</summary>
public sealed class TemplateErrorsTests
{
    private readonly List<string> _log = [];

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

    [Theory]
    [InlineData(AggregateFailure.Unavailable, 1), InlineData(AggregateFailure.Overloaded, 0)]
    public async Task The_log_gets_a_hidden_reason_except_in_an_overload(AggregateFailure failure, int lines)
    {
        await AnswerAsync(new(failure, "The disk is full."), "Production");

        Assert.Equal(lines, _log.Count(line => line.EndsWith("The disk is full.", StringComparison.Ordinal)));
    }

    private async Task<HttpContext> AnswerAsync(AggregateCallException failure, string environment)
    {
        await using var services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(new WarningRecorder(_log)))
            .AddSingleton<IHostEnvironment>(new HostingEnvironment { EnvironmentName = environment })
            .BuildServiceProvider();
        var http = new DefaultHttpContext { RequestServices = services };
        http.Response.Body = new MemoryStream();
        await Shop.HttpErrors.AnswerErrorsAsync(http, _ => throw failure);
        return http;
    }

    private sealed class WarningRecorder(List<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) lines.Add(formatter(state, exception));
        }

        public void Dispose()
        {
            // It holds nothing to release.
        }
    }
}
