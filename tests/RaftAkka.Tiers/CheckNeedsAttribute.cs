using System.Collections.Concurrent;
using System.Reflection;
using RaftAkka.Tiers.Checking;
using Xunit.Sdk;

namespace RaftAkka.Tiers;

/// <summary>
/// Fails each test that can reach a socket, a process or a real clock without saying so, by itself or through
/// a fixture. The build puts it on every test assembly.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class CheckNeedsAttribute : BeforeAfterTestAttribute
{
    // A theory comes here once for each of its cases.
    private static readonly ConcurrentDictionary<MethodInfo, string?> Complaints = new();

    public override void Before(MethodInfo methodUnderTest)
    {
        if (Complaints.GetOrAdd(methodUnderTest, ComplaintAbout) is { } complaint)
            throw new XunitException(complaint);
    }

    /// <summary>Says which needs a test has not declared. Null if it has declared all.</summary>
    public static string? ComplaintAbout(MethodInfo test)
    {
        var declared = NeedsAttribute.Of(test) | NeedsAttribute.Of(test.ReflectedType!);
        var undeclared = NeedSearch.UsesOf(test).Where(use => !declared.HasFlag(use.Need)).ToList();
        if (undeclared.Count == 0) return null;

        var needs = string.Join(" | ", undeclared.Select(use => $"Need.{use.Need}"));
        return $"""
            This test has needs that it does not declare:
            {string.Join('\n', undeclared.Select(use => $"  {use.Need}: {use.Path}"))}
            Add [Needs({needs})] to it or to its class, which takes it out of plain 'dotnet test'.
            Or do without: tests/README.md names the fixtures that need nothing.
            """;
    }
}
