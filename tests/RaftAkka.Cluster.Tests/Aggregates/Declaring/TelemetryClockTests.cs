using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using Akka.Event;
using Microsoft.Extensions.Logging;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

/// <summary>A clock stops no start if the code shows that only logs and metrics get its value.</summary>
[SuppressMessage("Performance", "CA1848", Justification = "Applications log like this.")]
[SuppressMessage("Performance", "CA1873", Justification = "Applications log like this.")]
public sealed class TelemetryClockTests
{
    [Theory]
    [InlineData(nameof(Handler.TimesItself)), InlineData(nameof(Handler.TimesAnAwaitAsync))]
    [InlineData(nameof(Handler.LogsItsLag)), InlineData(nameof(Handler.LogsAText))]
    [InlineData(nameof(Handler.UsesOwnMetrics)), InlineData(nameof(Handler.TagsItsActivity))]
    [InlineData(nameof(Handler.CallsAMarkedMethod)), InlineData(nameof(Handler.ThrowsADatedException))]
    public void A_time_for_telemetry_passes(string method) => Assert.Null(MistakeOf(method));

    [Theory]
    [InlineData(nameof(Handler.LogsAndStores)), InlineData(nameof(Handler.StoresAfterAnAwaitAsync))]
    [InlineData(nameof(Handler.StoresAText)), InlineData(nameof(Handler.StoresInAHelper))]
    [InlineData(nameof(Handler.StoresInAnArray)), InlineData(nameof(Handler.StoresInFinally))]
    [InlineData(nameof(Handler.StoresInALambda)), InlineData(nameof(Handler.Decides))]
    public void A_time_that_reaches_a_row_is_refused(string method) =>
        Assert.Contains("is not deterministic", MistakeOf(method), StringComparison.Ordinal);

    private static string? MistakeOf(string method) =>
        new ReplayedCode(typeof(Handler), []).FindVaryingValue([typeof(Handler).GetMethod(method)!], "");

    internal sealed class Row
    {
        public DateTime At { get; set; }

        public object? Value { get; set; }
    }

    internal sealed class DatedException() : Exception($"Failed at {DateTime.UtcNow:O}");

    internal sealed class Handler(ILogger logger, ILoggingAdapter log, Histogram<double> times)
    {
        public void TimesItself(Row row)
        {
            var watch = Stopwatch.StartNew();
            row.Value = 1;
            watch.Stop();
            times.Record(watch.Elapsed.TotalMilliseconds);
        }

        public async Task TimesAnAwaitAsync(Task work)
        {
            var start = Stopwatch.GetTimestamp();
            try
            {
                await work;
            }
            finally
            {
                times.Record(Stopwatch.GetElapsedTime(start).TotalSeconds);
            }
        }

        public void LogsItsLag(Row row) =>
            logger.LogInformation("{Lag} behind {At}", DateTime.UtcNow - row.At, row.At);

        public void LogsAText(Row row) => log.Info($"{DateTime.UtcNow:O}: {row.Value}");

        public void UsesOwnMetrics(Row row) => Measure("lag", DateTime.UtcNow - row.At);

        public static void TagsItsActivity() => Activity.Current?.SetTag("run", Guid.NewGuid());

        public void CallsAMarkedMethod() => WarnIfSlow(Stopwatch.StartNew());

        public static void ThrowsADatedException() => throw new DatedException();

        public void LogsAndStores(Row row)
        {
            var now = DateTime.UtcNow;
            logger.LogInformation("At {Now}", now);
            row.At = now.Date;
        }

        public static async Task StoresAfterAnAwaitAsync(Row row, Task work)
        {
            var watch = Stopwatch.StartNew();
            await work;
            row.Value = watch.ElapsedMilliseconds;
        }

        public static void StoresAText(Row row) => row.Value = $"{DateTime.UtcNow:O}: {row.At}";

        public static void StoresInAHelper(Row row) => Stamp(row, DateTime.UtcNow);

        public static void StoresInAnArray(DateTime[] days) => days[0] = DateTime.Today;

        public void StoresInFinally(Row row)
        {
            var now = DateTime.UtcNow;
            try
            {
                times.Record(now.Second);
            }
            finally
            {
                row.At = now;
            }
        }

        public static void StoresInALambda(List<Row> rows)
        {
            var now = DateTime.UtcNow;
            rows.ForEach(row => row.At = now);
        }

        public static void Decides(Row row)
        {
            if (row.At < DateTime.UtcNow) row.Value = "overdue";
        }

        private static void Stamp(Row row, DateTime at) => row.At = at;

        private void Measure(string name, TimeSpan time) =>
            times.Record(time.TotalSeconds, new KeyValuePair<string, object?>("name", name));

        [AllowNonDeterministic]
        private void WarnIfSlow(Stopwatch watch)
        {
            if (watch.ElapsedMilliseconds > 500) log.Warning("Slow");
        }
    }
}
