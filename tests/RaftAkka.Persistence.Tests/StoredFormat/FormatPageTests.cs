using System.Reflection;
using System.Text;
using RaftAkka.Typed.Json;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>
/// Holds docs/reference/stored-values.md and docs/internals/value-format.md against the real writer.
/// </summary>
public sealed class FormatPageTests(TypedSystem system) : IClassFixture<TypedSystem>
{
    private static readonly string[] Pages = ["stored-values.md", "value-format.md"];

    private static readonly string[][] Rows =
    [
        .. Pages.SelectMany(page => File.ReadLines(Path.Combine(AppContext.BaseDirectory, page)))
            .Where(line => line.StartsWith('|'))
            .Select(line => line.Replace("`", "").Split('|', StringSplitOptions.TrimEntries)[1..^1]),
    ];

    private static readonly List<int> Shared = [7];

    private static readonly Dictionary<string, object> Examples = new()
    {
        ["a record"] = new Line("007", 2),
        ["a subtype in a member"] = new Box<Payment>(new Card("42")),
        ["a dictionary"] = new Box<Dictionary<string, int>>(new() { ["tea"] = 2 }),
        ["flags"] = new Box<Rights>(Rights.Read | Rights.Write),
        ["a time with an offset"] = new Box<DateTimeOffset>(new(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(1))),
        ["a number as an object"] = new Box<object>(2),
        ["a record as an object"] = new Box<object>(new Line("007", 2)),
        ["private fields"] = new Price(30, note: null),
        ["one list twice"] = new Pair<List<int>, List<int>>(Shared, Shared),
        ["a cycle"] = Cycle(),
        ["a dictionary with a comparer"] =
            new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["tea"] = 2 },
        ["a grid"] = new Grid(new[,] { { 3, 4 } }),
        ["a type with a listed converter"] = new Box<Celsius>(new(21)),
        ["a static instance"] = new Box<Fee>(Fee.Late),
    };

    private static readonly Dictionary<string, object> WithWhiteSpace = new()
    {
        ["a default and a computed property"] = new Doubled(),
        ["a struct with the ignored member Cache"] = new Cached(2),
    };

    public static TheoryData<string> Names => [.. Examples.Keys];

    public static TheoryData<string> NamesWithWhiteSpace => [.. WithWhiteSpace.Keys];

    [Theory, MemberData(nameof(Names))]
    public void An_example_has_the_writers_bytes_and_their_plain_JSON(string name)
    {
        var row = Assert.Single(Rows, one => one[0] == name);
        var stored = system.Store(Examples[name]);

        Assert.Equal(row[1], Encoding.UTF8.GetString(stored.Bytes.Span).TrimEnd());
        AsJsonTests.AssertJson(row[^1], stored.AsJson());
    }

    [Theory, MemberData(nameof(NamesWithWhiteSpace))]
    public void An_example_has_the_writers_white_space(string name) => Assert.Equal(
        Assert.Single(Rows, one => one[0] == name)[1],
        Encoding.UTF8.GetString(system.Store(WithWhiteSpace[name]).Bytes.Span)
            .Replace("\r", @"\r").Replace("\t", @"\t").Replace(' ', '·'));

    [Fact]
    public void Every_example_of_the_page_is_checked() => Assert.Equal(
        Examples.Keys.Concat(WithWhiteSpace.Keys).Order(),
        Rows.Where(row => row[1] is ['{' or '#', ..]).Select(row => row[0]).Order());

    // "$values" is System.Text.Json's own, for a list with metadata in the JSON form.
    [Fact]
    public void The_page_has_every_key_of_the_field_form() => Assert.Equal(
        typeof(FieldFormat).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Select(key => key.GetValue(null)).OfType<string>().Except([FieldFormat.Values]).Order(),
        Rows.Select(row => row[0]).Where(key => key.StartsWith('$')).Order());

    private static Link Cycle()
    {
        var link = new Link();
        link.Next = link;
        return link;
    }
}
