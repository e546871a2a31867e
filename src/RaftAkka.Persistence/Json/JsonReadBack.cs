using System.Runtime.Serialization;
using System.Text;
using Akka.Serialization;
using Newtonsoft.Json;

namespace RaftAkka.Persistence.Json;

/// <summary>Reads what Akka's JSON has just written, and names the member that does not come back.</summary>
internal static class JsonReadBack
{
    private const string Items = ".$values";
    private const string ElementClass = "System.Text.Json.JsonElement, System.Text.Json";

    private static readonly byte[] ElementMark = Encoding.UTF8.GetBytes(ElementClass);

    /// <summary>The error for bytes on which the serializer has failed.</summary>
    public static SerializationException Explain(
        NewtonSoftJsonSerializer json, Type type, byte[] bytes, Exception error)
    {
        var path = PathOfFailure(json, bytes);
        var cure = path.EndsWith(Items, StringComparison.Ordinal) || path == Items[1..]
            ? "Make it an array or a List, for example with ToArray()."
            : "Correct that value or its class.";
        return Refusal(type, path, error.GetBaseException().Message, cure, error);
    }

    /// <summary>Akka's JSON stores only the kind of a <c>JsonElement</c>, and reads none of it.</summary>
    /// <param name="json">The serializer.</param>
    /// <param name="bytes">What it has written.</param>
    /// <param name="copy">What it has read from them.</param>
    /// <exception cref="SerializationException">The copy has lost an element.</exception>
    public static void RequireElements(NewtonSoftJsonSerializer json, byte[] bytes, object copy)
    {
        if (bytes.AsSpan().IndexOf(ElementMark) < 0) return;

        // A property that computes its element from other members has it in the copy, too.
        var written = ElementsIn(Encoding.UTF8.GetString(bytes));
        var kept = ElementsIn(WriteAgain(json, copy));
        if (kept.Count < written.Count)
            throw Refusal(
                copy.GetType(), written.Except(kept).First(), "The content of a JsonElement is not stored",
                "Store its text, from GetRawText().", cause: null);
    }

    private static SerializationException Refusal(
        Type type, string path, string error, string cure, Exception? cause)
    {
        var member = $".{path}".Replace(Items, "", StringComparison.Ordinal)
            .Replace(".$type", "", StringComparison.Ordinal).TrimStart('.');
        var subject = member.Length == 0 ? $"a {type}" : $"the member {member} of a {type}";
        return new SerializationException(
            $"Akka's JSON cannot read back {subject}. {cure} The error is: {error.TrimEnd('.')}.", cause);
    }

    // The exception of a constructor or a setter has no path, but the reader knows where it has stopped.
    private static string PathOfFailure(NewtonSoftJsonSerializer json, byte[] bytes)
    {
        using var reader = new JsonTextReader(new StringReader(Encoding.UTF8.GetString(bytes)));
        try
        {
            JsonSerializer.CreateDefault(json.Settings).Deserialize(reader);
            return "";
        }
        catch (Exception)
        {
            return reader.TokenType == JsonToken.PropertyName ? PathOfOwner(reader) : reader.Path;
        }
    }

    // An object that cannot be created fails at the name of its first member, which is not to blame.
    private static string PathOfOwner(JsonTextReader reader)
    {
        reader.MaxDepth = null;
        var depth = reader.Depth;
        while (reader.Depth >= depth)
            if (!reader.Read()) return "";
        return reader.Path;
    }

    // A getter that relies on a lost element throws, and is left out.
    private static string WriteAgain(NewtonSoftJsonSerializer json, object copy)
    {
        var serializer = JsonSerializer.CreateDefault(json.Settings);
        serializer.Error += (_, failure) => failure.ErrorContext.Handled = true;
        using var text = new StringWriter();
        serializer.Serialize(text, copy);
        return text.ToString();
    }

    // The paths of the defined elements. An undefined one has the default ValueKind, which is not written.
    private static List<string> ElementsIn(string text)
    {
        var paths = new List<string>();
        using var reader = new JsonTextReader(new StringReader(text)) { MaxDepth = null };
        while (reader.Read())
        {
            if (reader.Value is not "$type" || reader.TokenType != JsonToken.PropertyName) continue;
            if (!reader.Read() || reader.Value is not ElementClass) continue;

            var path = reader.Path;
            if (reader.Read() && reader.Value is "ValueKind") paths.Add(path);
        }

        return paths;
    }
}
