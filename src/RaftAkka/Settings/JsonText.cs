using System.Globalization;
using System.Text;

namespace RaftAkka.Settings;

/// <summary>Makes JSON that repeats a user's input safe for a terminal.</summary>
internal static class JsonText
{
    /// <summary>
    /// Escapes the invisible characters that the relaxed encoder leaves, such as U+202E, which reverses the
    /// text after it. They can only stand in strings, so the document keeps its value.
    /// </summary>
    /// <param name="json">A document in UTF-8.</param>
    public static byte[] EscapeInvisible(byte[] json)
    {
        if (Ascii.IsValid(json)) return json;

        var escaped = new StringBuilder(json.Length);
        foreach (var character in Encoding.UTF8.GetString(json))
        {
            if (char.GetUnicodeCategory(character) == UnicodeCategory.Format)
                escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
            else
                escaped.Append(character);
        }

        return Encoding.UTF8.GetBytes(escaped.ToString());
    }
}
