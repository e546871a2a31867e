using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Turns one value of the <see cref="FieldFormat"/> into plain JSON. Only the classes know which text is a
/// number, and which items are those of a dictionary. So texts stay strings, and items become arrays.
/// </summary>
internal sealed class UntypedFields
{
    // A shared object is repeated at each use. Forty objects that each use the next twice would never end.
    private const int RepeatedMebibytesMax = 4;

    // The names that the writer gives the collection behind an interface. Any other subtype is data.
    private static readonly HashSet<string> CollectionsOfDotNet =
    [
        .. new[] { typeof(IEnumerable<string>), typeof(IDictionary<string, string>) }
            .SelectMany(contract => ShapeCatalog.Foreign.Of(contract).Subtypes).Select(one => one.Name),
    ];

    private readonly Dictionary<int, JsonElement> _shared = [];

    // The names and indexes that lead to the present value.
    private readonly List<string> _path = [];

    // The ids of the objects around the present value, each with the length of its path.
    private readonly Dictionary<int, int> _enclosing = [];

    private int _openReferences;
    private long _repeatedBytes;

    public JsonNode? Read(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null or JsonValueKind.String => UntypedReader.Copy(value),
        JsonValueKind.Array => string.Concat(value.EnumerateArray().Select(unit => (char)unit.GetUInt16())),
        JsonValueKind.Object when value.TryGetProperty(FieldFormat.Reference, out var id)
            && value.GetPropertyCount() == 1 => ReadReference(id.GetInt32()),
        JsonValueKind.Object when value.TryGetProperty(FieldFormat.Id, out var id) =>
            ReadShared(id.GetInt32(), value),
        JsonValueKind.Object => ReadContent(value),
        _ => throw Invalid($"a {value.ValueKind} without quotes"),
    };

    private JsonNode? ReadReference(int id)
    {
        if (_enclosing.TryGetValue(id, out var steps)) return ReferenceTo(steps);
        if (!_shared.TryGetValue(id, out var value)) throw Invalid($"a reference to the unknown id {id}");

        CountRepeated(JsonMarshal.GetRawUtf8Value(value).Length);
        _openReferences++;
        var copy = ReadShared(id, value);
        _openReferences--;
        return copy;
    }

    private JsonNode? ReadShared(int id, JsonElement value)
    {
        if (_openReferences == 0 && !_shared.TryAdd(id, value)) throw Invalid($"the id {id} again");
        if (!_enclosing.TryAdd(id, _path.Count)) return ReferenceTo(_enclosing[id]);

        var content = ReadContent(value);
        _enclosing.Remove(id);
        return content;
    }

    private JsonNode? ReadContent(JsonElement value)
    {
        var parts = value.EnumerateObject().Where(IsData).ToList();
        switch (parts)
        {
            case [{ Name: FieldFormat.Value or FieldFormat.Json or FieldFormat.Converted }]:
            case [{ Name: FieldFormat.Items }]:
            case [{ Name: FieldFormat.Type } type, { Name: FieldFormat.Items }]
                when CollectionsOfDotNet.Contains(type.Value.ToString()):
                return ReadPart(parts[^1]);
        }

        var members = new JsonObject();
        foreach (var part in parts)
        {
            var name = part.Name.TrimEnd(FieldFormat.Unused);
            Enter(name);
            if (!members.TryAdd(name, ReadPart(part))) throw Invalid("a second member of this name");
            Leave();
        }

        return members;
    }

    private static bool IsData(JsonProperty part) => part.Name switch
    {
        FieldFormat.Id or FieldFormat.Comparer => false,
        FieldFormat.Instance => !part.Value.ValueEquals(""),
        FieldFormat.Lengths => part.Value.GetArrayLength() > 1,
        _ => true,
    };

    private JsonNode? ReadPart(JsonProperty part) => part.Name switch
    {
        FieldFormat.Items => ReadItems(part.Value),
        FieldFormat.Json or FieldFormat.Converted or FieldFormat.Lengths => UntypedReader.Copy(part.Value),
        FieldFormat.Type or FieldFormat.Constant or FieldFormat.Instance or FieldFormat.Case =>
            part.Value.GetString(),
        FieldFormat.Value when part.Value.ValueKind != JsonValueKind.Object => Read(part.Value),
        ['$', ..] => throw Invalid($"an unexpected \"{part.Name}\""),
        _ => Read(part.Value),
    };

    private JsonArray ReadItems(JsonElement stored)
    {
        var items = new JsonArray();
        foreach (var item in stored.EnumerateArray())
        {
            Enter(items.Count.ToString(CultureInfo.InvariantCulture));
            items.Add(Read(item));
            Leave();
        }

        return items;
    }

    // JSON has no cycles, so an object within itself becomes a pointer to the outer one.
    private JsonObject ReferenceTo(int steps)
    {
        var pointer = PointerOf(_path.Take(steps));
        CountRepeated(pointer.Length);
        return new JsonObject { [FieldFormat.Reference] = pointer };
    }

    // RFC 6901, section 6.
    private static string PointerOf(IEnumerable<string> path) => "#" + string.Concat(
        path.Select(step => "/" + Uri.EscapeDataString(step.Replace("~", "~0").Replace("/", "~1"))));

    private void Enter(string step)
    {
        if (_path.Count == UntypedReader.DepthMax)
            throw TooLarge($"nest deeper than {UntypedReader.DepthMax} levels");

        _path.Add(step);
    }

    private void Leave() => _path.RemoveAt(_path.Count - 1);

    private void CountRepeated(int bytes)
    {
        _repeatedBytes += bytes;
        if (_repeatedBytes > RepeatedMebibytesMax * 1024 * 1024)
            throw TooLarge($"add more than {RepeatedMebibytesMax} MiB");
    }

    private static JsonException TooLarge(string result) =>
        new($"Plain JSON repeats shared objects, and these would {result}. Read the value as its class.");

    private JsonException Invalid(string found) =>
        new($"The bytes do not have the stored format: {PointerOf(_path)} has {found}.");
}
