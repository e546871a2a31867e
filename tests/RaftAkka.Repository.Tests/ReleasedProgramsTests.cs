using RaftAkka.ReleasedPrograms;

namespace RaftAkka.Repository.Tests;

/// <summary>When the check of the releases' programs fails.</summary>
public sealed class ReleasedProgramsTests
{
    private static readonly PlannedTest Pays = new("Orders.Pays", Fate.Runs, "");
    private static readonly TestResult Passed = new("Orders.Pays(amount: 1)", Outcome.Passed, "");
    private static readonly TestResult Failed = Passed with { Outcome = Outcome.Failed, Message = "got 2" };
    private static readonly Difference Listed = new(Outcome.Failed, Failed.Name, "got 2");

    [Fact]
    public void A_failure_is_a_problem_unless_it_is_listed()
    {
        Assert.StartsWith("Failed Orders.Pays", Assert.Single(Problems([Pays], [Failed])));
        Assert.Empty(Problems([Pays], [Failed], Listed));
    }

    [Fact]
    public void A_listed_failure_excuses_no_other_row_or_message()
    {
        Assert.Single(Problems([Pays], [Failed, Failed with { Name = "Orders.Pays(amount: 5)" }], Listed));
        Assert.NotEmpty(Problems([Pays], [Failed with { Message = "timed out" }], Listed));
    }

    [Fact]
    public void A_listed_test_must_not_pass() =>
        Assert.Contains("has not occurred", Assert.Single(Problems([Pays], [Passed], Listed)));

    [Fact]
    public void Only_a_test_of_internals_may_be_absent()
    {
        Assert.Empty(ProblemsOfAbsent(Fate.Internal));
        Assert.StartsWith("Unbuilt Orders.Expires", Assert.Single(ProblemsOfAbsent(Fate.Unbuilt)));
        Assert.EndsWith("no result: Orders.Expires", Assert.Single(ProblemsOfAbsent(Fate.Runs)));

        static IReadOnlyList<string> ProblemsOfAbsent(Fate fate) =>
            Problems([Pays, new PlannedTest("Orders.Expires", fate, "")], [Passed]);
    }

    [Fact]
    public void A_run_without_tests_fails() => Assert.Equal(["No test has run."], Problems([], []));

    [Fact]
    public void Each_list_of_differences_can_be_read() => Assert.All(
        Directory.GetFiles(Checkout.PathOf("tests", "compatibility", "programs", "expected")),
        file => Assert.NotEmpty(Difference.Read(file).ToList()));

    private static IReadOnlyList<string> Problems(
        PlannedTest[] plan, TestResult[] results, params Difference[] expected) =>
        new Verdict(plan, results, expected, only: "").Problems;
}
