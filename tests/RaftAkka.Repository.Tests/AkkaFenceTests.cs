using Mono.Cecil;

namespace RaftAkka.Repository.Tests;

/// <summary>Only the adapters in the folders <c>AkkaInternals</c> use Akka's internal API.</summary>
public sealed class AkkaFenceTests
{
    private const string Advice = "Internal to Akka: use an adapter in AkkaInternals.";

    private static readonly string BanFile = Checkout.PathOf("src", "BannedSymbols.Akka.txt");
    private static readonly HashSet<string> Banned = BannedIn(BanFile);
    private static readonly TypeDefinition[] Types = ReadProduct();

    [Fact]
    public void The_build_bans_all_that_Akka_calls_internal()
    {
        var marked = AkkaMarks.FindAll().ToList();
        if (Banned.SetEquals(marked)) return;

        var received = Path.ChangeExtension(BanFile, "received.txt");
        File.WriteAllLines(received, marked.Select(id => $"{id};{Advice}"));
        Assert.Fail($"Akka calls other symbols internal than {BanFile} lists. Replace it with {received}.");
    }

    // The analyzer overlooks casts, patterns, signatures and overrides, and files that may read a clock.
    [Fact]
    public void Only_adapters_use_a_banned_symbol_of_Akka() => AssertNone(
        from type in Types
        where !IsAdapter(type)
        from id in InternalsOf(type)
        select $"{type} uses {id}. {Advice}");

    // The analyzer has one switch for all lists, and that is off for the adapters.
    [Fact]
    public void An_adapter_keeps_the_other_bans_of_its_project() => AssertNone(
        from type in Types.Where(IsAdapter)
        let file = Checkout.PathOf("src", type.Module.Assembly.Name.Name, "BannedSymbols.txt")
        where File.Exists(file)
        from id in UsedSymbols.Of(type, assemblies: "").Intersect(BannedIn(file))
        select $"{type} uses {id}, which {file} bans.");

    [Fact]
    public void Each_adapter_needs_the_internal_api() =>
        Assert.All(Types.Where(IsAdapter), adapter => Assert.NotEmpty(InternalsOf(adapter)));

    [Fact]
    public void The_architecture_gives_the_reason_of_each_adapter()
    {
        var listed =
            from row in MarkdownPage.Read("docs/internals/architecture.md").Rows("adapter", "needed to")
            where row[1].Length > 0
            from name in row[0].Split(", ")
            select name.Trim('`');

        Assert.Equal(
            Types.Where(IsAdapter).Select(type => type.Name).Order(StringComparer.Ordinal),
            listed.Order(StringComparer.Ordinal));
    }

    private static bool IsAdapter(TypeDefinition type) =>
        type.Namespace.EndsWith(".AkkaInternals", StringComparison.Ordinal);

    private static IEnumerable<string> InternalsOf(TypeDefinition type) =>
        UsedSymbols.Of(type, assemblies: "Akka").Where(Banned.Contains);

    private static HashSet<string> BannedIn(string file) =>
        [.. File.ReadLines(file).Select(line => line.Split(';')[0])];

    private static TypeDefinition[] ReadProduct()
    {
        var resolver = new DefaultAssemblyResolver();
        return
        [
            .. Checkout.ProjectsWithCode.SelectMany(project =>
                resolver.Resolve(AssemblyNameReference.Parse(project)).MainModule.Types),
        ];
    }

    private static void AssertNone(IEnumerable<string> problems)
    {
        var text = string.Join('\n', problems);
        Assert.True(text.Length == 0, text);
    }
}
