using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>Rules for all source files.</summary>
public sealed partial class TidyTests
{
    // Aim for 110 columns. Above this maximum, a reader has to scroll.
    private const int ColumnsMax = 140;

    private static readonly string[] Sources =
        [.. Checkout.Files(Checkout.Root, ".cs", ".proto", ".conf", ".sh")];

    [Fact]
    public void There_are_files_to_check() => Assert.True(Sources.Length > 50, $"only {Sources.Length} files found");

    [Fact]
    public void No_line_is_too_wide() =>
        Nothing(LinesWhere((_, line) => line.Length > ColumnsMax).Select(at => $"{at}: wider than {ColumnsMax}"));

    [Fact]
    public void There_are_no_todo_comments() =>
        Nothing(LinesWhere((_, line) => LeftForLater().IsMatch(line)));

    [Fact]
    public void No_exception_is_swallowed() =>
        Nothing(Sources.Where(file => EmptyCatch().IsMatch(File.ReadAllText(file)))
            .Select(file => $"{Checkout.Shown(file)}: an empty catch block"));

    // Benchmarks and campaigns use real time, and are not tests. A skip with a condition shows only in a
    // run, so .ci/run compares those with .ci/expected-skips.txt.
    [Fact]
    public void No_test_sleeps_or_is_always_skipped() =>
        Nothing(LinesWhere((file, line) =>
            file.StartsWith(Checkout.PathOf("tests"), StringComparison.Ordinal)
            && !file.StartsWith(Checkout.PathOf("tests", "benchmarks", "RaftAkka."), StringComparison.Ordinal)
            && !file.StartsWith(Checkout.PathOf("tests", "campaigns", "RaftAkka.Campaigns"), StringComparison.Ordinal)
            && file != Checkout.PathOf("tests", "RaftAkka.Testing", "Systems.cs")   // It skips tests only on other systems.
            && WaitsOrSkips().IsMatch(line)));

    // The applications of earlier releases stay as they were written.
    [Fact]
    public void A_probe_has_the_patience_of_all_tests() =>
        Nothing(LinesWhere((file, line) =>
                OurTests().IsMatch(Checkout.Shown(file))
                && !file.StartsWith(Checkout.PathOf("tests", "RaftAkka.Tiers"), StringComparison.Ordinal)
                && OwnPatience().IsMatch(line))
            .Select(at => $"{at}: derive from PatientTestKit or TimerlessTestKit, and set no limit"));

    // The manual's samples and the writer of released data are compiled where they are tested.
    [Fact]
    public void No_project_of_tests_borrows_the_source_of_another() => Nothing(
        from project in Checkout.Files(Checkout.PathOf("tests"), ".csproj")
        from line in File.ReadLines(project)
        where line.Contains("<Compile Include", StringComparison.Ordinal)
            && line.Contains("../RaftAkka.", StringComparison.Ordinal)
        select $"{Checkout.Shown(project)}: reference a project instead of {line.Trim()}");

    private static IEnumerable<string> LinesWhere(Func<string, string, bool> isFound) =>
        from file in Sources
        where !file.EndsWith($"{nameof(TidyTests)}.cs", StringComparison.Ordinal)   // It contains the forbidden words.
        from line in File.ReadLines(file).Select((text, at) => (Text: text, Number: at + 1))
        where isFound(file, line.Text)
        select $"{Checkout.Shown(file)}:{line.Number}: {line.Text.Trim()}";

    private static void Nothing(IEnumerable<string> found)
    {
        var list = found.ToList();
        Assert.True(list.Count == 0, "\n" + string.Join('\n', list));
    }

    [GeneratedRegex(@"\b(TODO|FIXME|HACK|XXX|NotImplementedException)\b|#region")]
    private static partial Regex LeftForLater();

    [GeneratedRegex(@"catch\s*(\([^)]*\)\s*)?(when\s*\([^)]*\)\s*)?\{\s*\}")]
    private static partial Regex EmptyCatch();

    [GeneratedRegex(@"^tests.((benchmarks|campaigns).)?RaftAkka\.")]
    private static partial Regex OurTests();

    [GeneratedRegex(@"single-expect-default|filter-leeway|: (Akka\.TestKit\.Xunit2\.)?TestKit\b")]
    private static partial Regex OwnPatience();

    [GeneratedRegex(@"Thread\.Sleep|Task\.Delay|\bSkip\s*=")]
    private static partial Regex WaitsOrSkips();
}
