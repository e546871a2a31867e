namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Runs drawn queries on a view's table and on a list with the same rows.</summary>
internal sealed class QueryComparison
{
    public int Agreed { get; private set; }

    /// <summary>The queries that EF Core or the view has refused before they ran.</summary>
    public List<string> Refused { get; } = [];

    public List<string> Differences { get; } = [];

    public int Count => Agreed + Refused.Count + Differences.Count;

    /// <summary>A query that throws on the list has no answer, and does not count.</summary>
    public void Run(int seed, List<Specimen> list, IQueryable<Specimen> table)
    {
        List<string> expected;
        try
        {
            expected = new DrawnQuery(seed, list.AsQueryable()).Run();
        }
        catch (Exception e) when (e is ArithmeticException or ArgumentException or InvalidOperationException)
        {
            return;
        }

        var query = new DrawnQuery(seed, table);
        try
        {
            var actual = query.Run();
            if (actual.SequenceEqual(expected)) Agreed++;
            else Differences.Add($"{query}\n  list: {Line(expected)}\n  view: {Line(actual)}");
        }
        catch (Exception e)
        {
            var isRefusal = e is NotSupportedException or InvalidOperationException;
            (isRefusal ? Refused : Differences).Add($"{query}\n  {e.GetType().Name}: {e.Message}");
        }
    }

    public override string ToString() =>
        $"{Count} queries: {Agreed} agreed, {Refused.Count} were refused, {Differences.Count} differed.";

    private static string Line(List<string> results) => string.Join(' ', results);
}
