using System.Text;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>
/// <c>plans.txt</c> has the plans of each way of hosting for a grid of inputs: first for its least inputs,
/// and then what each addition changes. Applications rely on these, so a difference has to be meant.
/// </summary>
[Needs(Need.Machine)]
public sealed class RecordedPlanTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_way_of_hosting_makes_the_recorded_plans()
    {
        var record = new StringBuilder();
        var least = HostingWays.All.ToDictionary(way => way, way => way.Plan(Inputs(way.Least)));
        foreach (var way in HostingWays.All)
            Write(record, $"least: {way.Least}", [(way, Changes(new PlanFacts(), least[way]))]);
        foreach (var addition in PlanGrid.Additions)
            Write(record, $"with {addition}", WaysOf(addition).Select(
                way => (way, Changes(least[way], way.Plan(Inputs($"{way.Least} | {addition}"))))));
        foreach (var whole in PlanGrid.Wholes)
            Write(record, $"only {whole}", WaysOf(whole).Select(
                way => (way, Changes(least[way], way.Plan(Inputs(whole))))));

        var actual = WithoutMachine(record.ToString());
        var recorded = Path.Combine(AppContext.BaseDirectory, "Plans", "plans.txt");
        var received = Path.ChangeExtension(recorded, "received.txt");
        File.WriteAllText(received, actual);
        Assert.True(
            File.ReadAllText(recorded).ReplaceLineEndings("\n") == actual,
            $"The plans differ from plans.txt. If that is meant, replace it with {received}.");
    }

    private PlanInputs Inputs(string text) => new(text, _folder.Path);

    private IEnumerable<HostingWay> WaysOf(string text) =>
        HostingWays.All.Where(way => way.Takes(Inputs(text)));

    private string WithoutMachine(string text) => text.Replace(_folder.Path, "TMP")
        .Replace(Environment.CurrentDirectory, "CWD").Replace(Path.DirectorySeparatorChar, '/');

    // Ways with the same result share its lines.
    private static void Write(
        StringBuilder record, string title, IEnumerable<(HostingWay Way, string Changes)> results)
    {
        record.Append(title).Append('\n');
        foreach (var same in results.GroupBy(result => result.Changes, result => result.Way.Name))
            record.Append("  ").AppendJoin(", ", same).Append(':').Append(same.Key).Append('\n');
    }

    private static string Changes(PlanFacts before, PlanFacts after)
    {
        if (after.Refusal is { } refusal) return $" refused: {refusal.ReplaceLineEndings("\n  ")}";

        var parts = after.All.Select(fact => fact.Part).ToHashSet();
        var gone = before.All
            .Where(old => !after.All.Exists(now => (now.Part, now.Name) == (old.Part, old.Name)))
            .Select(old => (old.Part, Text: parts.Contains(old.Part) ? $"no {old.Name}" : "none"));
        var lines = after.All.Except(before.All)
            .Select(fact => (fact.Part, Text: $"{fact.Name} = {fact.Value}"))
            .Concat(gone).Distinct()
            .Select(fact => (fact.Part, Text: Shortened(fact.Text)))
            .GroupBy(fact => fact.Text, fact => fact.Part)
            .GroupBy(owners => string.Join(", ", owners.Order(StringComparer.Ordinal)), owners => owners.Key)
            .Select(line => $"\n    {line.Key}: {string.Join("; ", line.Order(StringComparer.Ordinal))}")
            .Order(StringComparer.Ordinal).ToList();
        return lines.Count == 0 ? " the same" : string.Concat(lines);
    }

    // The version of an assembly changes with each release.
    private static string Shortened(string text) => text.Split(", Version=")[0]
        .Replace("akka.persistence.journal.raft.", "JOURNAL.").Replace("akka.raft-cluster.", "CLUSTER.")
        .Replace("akka.remote.dot-netty.tcp.", "TCP.");
}
