using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace RaftAkka.Mutation;

/// <summary>One small change of the source, behind a switch.</summary>
/// <param name="Id">A hash of its place, code and change. It stays the same when lines move.</param>
/// <param name="Node">The expression or statement to change.</param>
/// <param name="Change">"removed", "true", "false", or the operator that replaces the node's.</param>
internal sealed record Mutant(string Id, SyntaxNode Node, string Change)
{
    private static readonly Dictionary<string, string> Operators = new()
    {
        ["<"] = "<=", ["<="] = "<", [">"] = ">=", [">="] = ">", ["=="] = "!=", ["!="] = "==",
        ["+"] = "-", ["-"] = "+", ["*"] = "/", ["/"] = "*",
    };

    public string File => Path.GetFileName(Node.SyntaxTree.FilePath);

    /// <summary>The names that choose it: its id, its file, and its method or property as "File.cs:Member".</summary>
    public IEnumerable<string> Names => Node.FirstAncestorOrSelf<MemberDeclarationSyntax>() switch
    {
        MethodDeclarationSyntax method => [Id, File, $"{File}:{method.Identifier}"],
        PropertyDeclarationSyntax property => [Id, File, $"{File}:{property.Identifier}"],
        _ => [Id, File],
    };

    /// <summary>All mutants of a file, including those that do not compile.</summary>
    public static IEnumerable<Mutant> In(SyntaxTree file) =>
        from node in file.GetRoot().DescendantNodes(parent => !IsLeftOut(parent))
        where !IsLeftOut(node)
        from change in ChangesOf(node)
        group (Node: node, Change: change) by $"{PlaceOf(node)} {OneLine(node)} {change}" into alike
        from found in alike.Index()
        select new Mutant(Hash($"{alike.Key} {found.Index} of {alike.Count()}"), found.Item.Node, found.Item.Change);

    /// <summary>The mutant's place in the order that a seed draws.</summary>
    public string Rank(int seed) => Hash($"{seed} {Id}");

    /// <summary>Puts the change and its switch into the node, which may contain other mutants already.</summary>
    public SyntaxNode ApplyTo(SyntaxNode node)
    {
        var isOn = $"global::MutantSwitch.IsOn(\"{Id}\")";
        SyntaxNode mutated = (Change, node) switch
        {
            ("removed", _) => SyntaxFactory.ParseStatement($"{{ if (!{isOn}) {node} }}"),

            // The switch comes second, so a test reaches the mutant only where it would change the value.
            ("true", _) => SyntaxFactory.ParseExpression($"(({node}) || {isOn})"),
            ("false", _) => SyntaxFactory.ParseExpression($"(({node}) && !{isOn})"),
            (_, BinaryExpressionSyntax binary) =>
                SyntaxFactory.ParseExpression($"({isOn} ? {binary.Left} {Change} {binary.Right} : {node})"),
            _ => throw new InvalidOperationException($"cannot apply {this} to '{node}'"),
        };
        return mutated.WithTriviaFrom(node);
    }

    public override string ToString() =>
        $"{Id} {File}:{Node.GetLocation().GetLineSpan().StartLinePosition.Line + 1} `{OneLine(Node)}` → {Change}";

    // A reason goes by the id. So no edit may pass an id on to equal code elsewhere, such as the next "false".
    private static string PlaceOf(SyntaxNode node)
    {
        var method = node.FirstAncestorOrSelf<MethodDeclarationSyntax>()?.Identifier;
        var statement = node.AncestorsAndSelf().First(one => one is StatementSyntax or MemberDeclarationSyntax);
        return $"{Path.GetFileName(node.SyntaxTree.FilePath)} {method} {string.Join(' ', statement.DescendantTokens())}";
    }

    private static IEnumerable<string> ChangesOf(SyntaxNode node)
    {
        if (node is ExpressionStatementSyntax) yield return "removed";
        if (node is not ExpressionSyntax) yield break;

        if (node is BinaryExpressionSyntax binary && Operators.TryGetValue(binary.OperatorToken.Text, out var other))
            yield return other;

        var isCondition = node.Parent is IfStatementSyntax or WhenClauseSyntax or CatchFilterClauseSyntax
            || (node.Parent as ConditionalExpressionSyntax)?.Condition == node;
        if (isCondition || node.Parent.IsKind(SyntaxKind.LogicalAndExpression) || node.IsKind(SyntaxKind.FalseLiteralExpression))
            yield return "true";
        if (isCondition || node.Parent.IsKind(SyntaxKind.LogicalOrExpression) || node.IsKind(SyntaxKind.TrueLiteralExpression))
            yield return "false";
    }

    // Texts are for people, assertions fail only after another bug, and static fields are set only once in a test host.
    private static bool IsLeftOut(SyntaxNode node) => node switch
    {
        InterpolatedStringExpressionSyntax or ThrowStatementSyntax or ThrowExpressionSyntax => true,
        FieldDeclarationSyntax field => field.Modifiers.Any(SyntaxKind.StaticKeyword) || field.Modifiers.Any(SyntaxKind.ConstKeyword),
        ExpressionStatementSyntax statement => statement.GetFirstToken().Text is "Invariant" or "ArgumentNullException",
        _ => false,
    };

    private static string OneLine(SyntaxNode node) => string.Join(' ', $"{node}".Split('\n', StringSplitOptions.TrimEntries));

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 4);
}
