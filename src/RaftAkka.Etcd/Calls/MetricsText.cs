using System.Globalization;

namespace RaftAkka.Etcd.Calls;

/// <summary>Metrics in Prometheus' text format, where the series of one metric have to be together.</summary>
internal sealed class MetricsText
{
    private readonly SortedDictionary<string, List<string>> _metrics = new(StringComparer.Ordinal);

    public void Add(string name, double value, string labels = "", string? type = null, string suffix = "")
    {
        type ??= name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
        if (!_metrics.TryGetValue(name, out var lines)) _metrics[name] = lines = [$"# TYPE {name} {type}\n"];
        var series = labels == "" ? name + suffix : $"{name}{suffix}{{{labels}}}";
        lines.Add(string.Create(CultureInfo.InvariantCulture, $"{series} {value}\n"));
    }

    public override string ToString() => string.Concat(_metrics.Values.SelectMany(lines => lines));
}

/// <summary>A number that only grows. Thread-safe.</summary>
internal sealed class Counter
{
    private long _value;

    public long Value => Interlocked.Read(ref _value);

    public void Add(long amount = 1) => Interlocked.Add(ref _value, amount);
}

/// <summary>Durations, in buckets that double from 0.25 ms to 8 s. Thread-safe.</summary>
internal sealed class Histogram
{
    private static readonly double[] Bounds = [.. Enumerable.Range(0, 16).Select(at => (1 << at) / 4000.0)];

    private readonly long[] _counts = new long[Bounds.Length + 1];
    private readonly Counter _ticks = new();

    public long Count => _counts.Sum();

    public void Add(TimeSpan duration)
    {
        var at = Array.BinarySearch(Bounds, duration.TotalSeconds);
        Interlocked.Increment(ref _counts[at < 0 ? ~at : at]);
        _ticks.Add(duration.Ticks);
    }

    public void WriteTo(MetricsText text, string name, string labels = "")
    {
        var count = 0L;
        for (var at = 0; at < _counts.Length; at++)
        {
            var bound = at < Bounds.Length ? Bounds[at].ToString(CultureInfo.InvariantCulture) : "+Inf";
            count += Interlocked.Read(ref _counts[at]);
            text.Add(name, count, $"{labels},le=\"{bound}\"".TrimStart(','), "histogram", "_bucket");
        }

        text.Add(name, TimeSpan.FromTicks(_ticks.Value).TotalSeconds, labels, suffix: "_sum");
        text.Add(name, count, labels, suffix: "_count");
    }
}
