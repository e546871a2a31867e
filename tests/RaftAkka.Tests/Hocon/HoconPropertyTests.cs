using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Tests.Hocon;

/// <summary>Draws a tree, and writes it with a random choice of HOCON's forms.</summary>
public sealed class HoconPropertyTests
{
    private static readonly string[] Strays =
        ["; note", "---", "};", "include 'a'", "500,000", "<<<<<<< HEAD"];

    [Fact]
    public void Every_way_to_write_a_tree_yields_that_tree() => Assert.All(Enumerable.Range(0, 500), seed =>
    {
        var author = new Author(new Random(seed));
        var tree = author.Section(depth: 3);
        var text = author.Write(tree);

        var read = Json(author.Files.Load(text).GetChildObject("top"));

        Assert.True(JsonNode.DeepEquals(tree, read), $"{text}\nwas read as {read}");
    });

    [Fact]
    public void A_stray_line_is_refused() => Assert.All(Enumerable.Range(0, 100), seed =>
    {
        var author = new Author(new Random(seed));
        var text = $"{author.Write(author.Section(depth: 2))}\n{Strays[seed % Strays.Length]}\nlast {{ }}";

        Assert.Throws<HoconException>(() => author.Files.Load(text));
    });

    private static JsonNode? Json(HoconValue value) =>
        value.IsString() ? HoconTree.ExactText(value)
        : value.GetObject() is not { } section ? new JsonArray([.. value.GetArray().Select(Json)])
        : (JsonNode)new JsonObject(section.Items.Select(f => KeyValuePair.Create(f.Key, Json(f.Value))));

    private sealed class Author(Random random)
    {
        private static readonly string[] Texts =
            ["a", "b", "on", "10", "a.b", " a ", "", "null", "include", "é#//", "${a}", "}\"\\\n"];

        private readonly List<string> _shared = [];

        public FilesInMemory Files { get; } = [];

        public JsonObject Section(int depth) => new(
            random.GetItems(Texts, random.Next(5)).Distinct()
                .Select(k => KeyValuePair.Create(k, Draw(depth))));

        public string Write(JsonObject tree)
        {
            string[] fields = [Field("top", tree, hasPath: true), .. _shared];
            random.Shuffle(fields);
            return Join(fields);
        }

        private JsonNode? Draw(int depth) => random.Next(depth == 0 ? 3 : 7) switch
        {
            0 => null,
            1 or 2 => JsonValue.Create(Pick(Texts)),
            3 => new JsonArray([.. Enumerable.Range(0, random.Next(4)).Select(_ => Draw(depth - 1))]),
            _ => Section(depth - 1),
        };

        // Forms that repeat a key are for fields outside lists.
        private string Field(string key, JsonNode? value, bool hasPath) =>
            (hasPath ? random.Next(7) : -1, value) switch
            {
                (0, JsonObject { Count: > 0 } all) =>
                    Join(all.Select(f => Field($"{key}.{Word(f.Key)}", f.Value, true))),
                (1, JsonObject all) => Join([$"{key} {Braces(all.Take(1), true)}", $"{key} = {Rest(all)}"]),
                (2, JsonObject all) => Join([$"{key} = {Rest(all)}", $"{key} {Braces(all.Take(1), true)}"]),
                (0 or 1 or 2, JsonArray { Count: > 0 } all) =>
                    Join(all.Select(i => $"{key} += {Value(i, false)}")),
                (3, _) => Join([$"{key}.old = 1", $"{key} = null", $"{key} = {Value(value, true)}"]),
                (4, _) => Join([Field(key, value, true), $"{key} = ${{?unset}}"]),
                (5, _) => Included(Field(key, value, true)),
                _ => key + Pick("=", " : ", "\t=\n") + Value(value, hasPath),
            };

        private string Value(JsonNode? value, bool hasPath) => (random.Next(4), value) switch
        {
            (0, _) => Shared(Value(value, hasPath: true)),
            (_, null) => "null",
            (1, JsonObject all) => $"{Rest(all)} {Braces(all.Take(1), hasPath)}",
            (_, JsonObject all) => Braces(all, hasPath),
            (1, JsonArray all) => $"{Brackets(all.Take(1))} {Shared(Brackets(all.Skip(1)))}",
            (_, JsonArray all) => Brackets(all),
            (1, _) => $"${{?unset}}\"\"\"{value}\"\"\"",
            _ => Word(value.ToString()),
        };

        private string Rest(JsonObject section) => Shared(Braces(section.Skip(1), hasPath: true));

        private string Braces(IEnumerable<KeyValuePair<string, JsonNode?>> fields, bool hasPath) =>
            $"{{{Join(fields.Select(field => Field(Word(field.Key), field.Value, hasPath)))}}}";

        private string Brackets(IEnumerable<JsonNode?> items) =>
            $"[{Join(items.Select(i => Value(i, false)))}]";

        private string Shared(string value)
        {
            _shared.Add($"shared{_shared.Count} = {value}");
            return $"${{shared{_shared.Count - 1}}}";
        }

        private string Included(string fields)
        {
            var name = $"part{Files.Count}";
            Files[$"{name}.conf"] = fields;
            return Pick($"include \"{name}\"", $"include required(\"{name}.conf\")");
        }

        private string Word(string text) => Pick(HoconWriter.Word(text), JsonSerializer.Serialize(text));

        private string Join(IEnumerable<string> parts) =>
            string.Join(Pick(",", "\n", " ,\r\n", " # }\n", "// \"\n\uFEFF\u00A0"), parts);

        private string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }
}
