using RaftAkka.Campaigns.Watch;

namespace RaftAkka.Persistence.Benchmarks;

/// <summary>Figures of two systems that take turns, as a table of medians with their ranges.</summary>
internal sealed class PairedFigures(string left, string right)
{
    private readonly OrderedDictionary<string, (List<double> Left, List<double> Right)> _rows = [];

    public static double Percentile(IEnumerable<double> values, int percent)
    {
        var sorted = values.Order().ToList();
        return sorted[sorted.Count * percent / 100];
    }

    public void Add(string row, bool isLeft, double value)
    {
        _rows.TryAdd(row, ([], []));
        (isLeft ? _rows[row].Left : _rows[row].Right).Add(value);
        Console.Error.WriteLine($"{row}, {(isLeft ? left : right)}: {Spread.Format(value)}");
    }

    public void Print()
    {
        Console.WriteLine($"| | {left} | {right} | ratio |\n|---|---:|---:|---:|");
        foreach (var (row, (ones, others)) in _rows)
        {
            var ratio = Spread.Of(ones).Median / Spread.Of(others).Median;
            Console.WriteLine($"| {row} | {Spread.Of(ones)} | {Spread.Of(others)} | {ratio:F2} |");
        }
    }

    /// <summary>Adds the ratios of neighbouring turns, which a drifting machine disturbs least.</summary>
    public void PrintWithPairs()
    {
        Console.WriteLine($"| | {left} | {right} | ratio in pairs |\n|---|---:|---:|---:|");
        foreach (var (row, (ones, others)) in _rows)
        {
            var ratios = ones.Zip(others, (one, other) => one / other);
            Console.WriteLine($"| {row} | {Spread.Of(ones)} | {Spread.Of(others)} | {Spread.Of(ratios)} |");
        }
    }
}
