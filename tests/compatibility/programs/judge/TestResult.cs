using System.Xml.Linq;

namespace RaftAkka.ReleasedPrograms;

internal enum Outcome
{
    Passed,
    Skipped,
    Failed,
    Unbuilt,
}

/// <summary>The result of a test. For a row of a theory, the name ends with the arguments.</summary>
internal sealed record TestResult(string Name, Outcome Outcome, string Message)
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    public string Method => MethodOf(Name);

    public static string MethodOf(string name) => name.Split('(', '<')[0];

    public static IEnumerable<TestResult> Read(string trxFile) =>
        from result in XDocument.Load(trxFile).Descendants(Trx + "UnitTestResult")
        select new TestResult(
            result.Attribute("testName")!.Value,
            OutcomeOf(result.Attribute("outcome")!.Value),
            result.Descendants(Trx + "Message").FirstOrDefault()?.Value ?? "");

    private static Outcome OutcomeOf(string word) => word switch
    {
        "Passed" => Outcome.Passed,
        "NotExecuted" => Outcome.Skipped,
        _ => Outcome.Failed,
    };
}
