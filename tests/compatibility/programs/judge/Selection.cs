using System.Globalization;
using Microsoft.CodeAnalysis;

namespace RaftAkka.ReleasedPrograms;

/// <summary>
/// Finds a project's tests of the public API: those whose own method names nothing that was internal in
/// their release. The release's assemblies decide that, so a change of today's API cannot drop a test.
/// </summary>
internal sealed class Selection
{
    // A partial method has no body. Source generators supply it in the build, but do not run here.
    private const string MissingGeneratedCode = "CS8795";

    // It is internal, but tests only borrow it from the tool to find their addresses.
    private const string PortFinder = "RaftAkka.Tool.Up.FreePorts";

    private readonly HashSet<string?> _product;
    private readonly Declarations _declarations;
    private readonly Dictionary<SyntaxNode, string> _leftOut = [];

    public Selection(OldProject project, string[] releasedAssemblies)
    {
        var released = project.With(releasedAssemblies);
        _product = [.. releasedAssemblies.Select(Path.GetFileNameWithoutExtension)];
        _declarations = new Declarations(released);

        var tests = OldTest.AllIn(released).ToList();
        foreach (var test in tests.Where(test => InternalsNamedBy(test).Any()))
            LeaveOut(Declarations.Of(test.Method), $"It calls {test.Name}, a test of internals.");

        foreach (var error in project.Today.GetDiagnostics().Where(IsError)) LeaveOut(error);

        Tests = [.. tests.Select(FateOf).OrderBy(test => test.Name, StringComparer.Ordinal)];
    }

    public IReadOnlyList<PlannedTest> Tests { get; }

    /// <summary>The tests of internals, what no longer compiles, and all that needs either.</summary>
    public IEnumerable<SyntaxNode> LeftOut => _leftOut.Keys;

    private static bool IsError(Diagnostic diagnostic) =>
        diagnostic is { Severity: DiagnosticSeverity.Error, Id: not MissingGeneratedCode };

    private static bool IsInternal(ISymbol symbol) =>
        symbol.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedAndInternal
        || symbol.ContainingType is { } owner && IsInternal(owner);

    private IEnumerable<ISymbol> InternalsNamedBy(OldTest test) =>
        Declarations.Of(test.Method).SelectMany(_declarations.NamedBy)
            .Where(symbol => _product.Contains(symbol.ContainingAssembly?.Name) && IsInternal(symbol))
            .Where(symbol => (symbol.ContainingType ?? symbol).ToDisplayString() != PortFinder);

    private PlannedTest FateOf(OldTest test)
    {
        var internals = InternalsNamedBy(test).Select(symbol => symbol.Name).Distinct().ToList();
        if (internals.Count > 0)
            return new PlannedTest(test.Name, Fate.Internal, string.Join(' ', internals));

        foreach (var needed in Declarations.Of(test.Method).Concat(Declarations.Of(test.Class)))
            if (_leftOut.TryGetValue(needed, out var reason))
                return new PlannedTest(test.Name, Fate.Unbuilt, reason);

        return new PlannedTest(test.Name, Fate.Runs, "");
    }

    // An error outside every declaration stays, and fails the build.
    private void LeaveOut(Diagnostic error)
    {
        if (error.Location.SourceTree is not { } tree) return;
        if (Declarations.Around(tree.GetRoot().FindNode(error.Location.SourceSpan)) is not { } broken) return;

        var line = error.Location.GetLineSpan().StartLinePosition.Line + 1;
        var message = error.GetMessage(CultureInfo.InvariantCulture);
        LeaveOut([broken], $"{Path.GetFileName(tree.FilePath)}:{line}: {message}");
    }

    private void LeaveOut(IEnumerable<SyntaxNode> declarations, string reason)
    {
        foreach (var declaration in declarations)
            if (_leftOut.TryAdd(declaration, reason)) LeaveOut(_declarations.Needing(declaration), reason);
    }
}
