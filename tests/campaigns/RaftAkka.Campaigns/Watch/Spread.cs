namespace RaftAkka.Campaigns.Watch;

/// <summary>The median and the spread of some runs.</summary>
internal readonly record struct Spread(double Median, double Least, double Most)
{
    public static Spread Of(IEnumerable<double> numbers)
    {
        var sorted = numbers.Order().ToArray();
        var middle = sorted.Length / 2;
        var median = sorted.Length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[^1]);
    }

    /// <summary>A figure as we publish it: its median, and its range if the runs differ.</summary>
    public override string ToString() =>
        Least == Most ? Format(Median) : $"{Format(Median)} ({Format(Least)} to {Format(Most)})";

    public static string Format(double value) => value < 100 ? $"{value:F2}" : $"{value:N0}";
}
