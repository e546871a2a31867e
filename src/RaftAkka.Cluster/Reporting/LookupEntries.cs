using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Mending;
using RaftAkka.Settings;
using RaftAkka.UserCode;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// Makes stored values readable. JSON needs no class, so it also shows what this release cannot load.
/// </summary>
internal sealed partial class LookupEntries(Serialization serializers)
{
    private const int ContentLengthMax = 20_000;

    private static readonly JsonSerializerOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        WriteIndented = true,
        MaxDepth = 1_000,
    };

    public LookupEntry Of(
        int serializer, string manifest, byte[] payload, string facts, EventHeaders? headers = null)
    {
        var (name, text) = Read(serializer, manifest, payload);
        var content = text.Length <= ContentLengthMax ? text
            : $"{text[..ContentLengthMax]}\n… and {text.Length - ContentLengthMax} more characters";
        return new LookupEntry(MessageText.Line(name), facts, Visible(content))
        {
            Headers = [.. (headers ?? EventHeaders.Empty).Select(one => Visible($"{one.Key}: {one.Value}"))],
        };
    }

    private static string Visible(string text) =>
        Encoding.UTF8.GetString(JsonText.EscapeInvisible(Encoding.UTF8.GetBytes(text)));

    // All of .NET's JSON encoders escape characters beyond U+FFFF. This unescapes the visible ones.
    private static string WithEmoji(string json) => EscapedPair().Replace(json, escape =>
        Regex.Unescape(escape.Value) is [_, _] pair
        && CharUnicodeInfo.GetUnicodeCategory(pair, 0) != UnicodeCategory.Format ? pair : escape.Value);

    // Also matches an escaped backslash, so that its second character is not read as the start of an escape.
    [GeneratedRegex(@"\\\\|\\uD[89AB]..\\uD[C-F]..")]
    private static partial Regex EscapedPair();

    private (string Name, string Text) Read(int serializer, string manifest, byte[] payload)
    {
        var name = StoredType.Of(serializer, manifest, payload).Name;
        try
        {
            try
            {
                return (name, WithEmoji(EventJson.Read(serializer, payload).ToJsonString(Json)));
            }
            catch (NotSupportedException)
            {
                // The payload is not JSON, e.g. a string or a Protobuf message.
                var value = serializers.Deserialize(payload, serializer, manifest);
                return (value.GetType().Name, $"{value}");
            }
        }
        catch (Exception e)
        {
            return (name, $"Its {payload.Length} bytes cannot be shown. {UserFailure.Describe(e)}");
        }
    }
}
