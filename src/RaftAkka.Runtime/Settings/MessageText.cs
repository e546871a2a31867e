using System.Globalization;
using System.Text;
using RaftAkka.Hocon;

namespace RaftAkka.Settings;

/// <summary>Makes messages that repeat a user's or a stranger's input safe for a terminal or a log.</summary>
internal static class MessageText
{
    public const int LinesMax = 20;

    private const int LengthMax = 2_000;

    /// <summary>One line without control characters or secrets. A very long one loses its middle.</summary>
    public static string Line(string message)
    {
        message = SecretMask.Apply(message);
        if (message.Length > LengthMax)
            message = $"{message[..(LengthMax / 2)]}…{message[^(LengthMax / 4)..]}";
        if (!message.AsSpan().ContainsAnyExceptInRange(' ', '~')) return message;

        return string.Concat(message.EnumerateRunes().Select(rune => rune.Value switch
        {
            '\n' => @"\n",
            '\r' => @"\r",
            '\t' => @"\t",
            _ when Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator =>
                $"\\u{rune.Value:x4}",
            _ => $"{rune}",
        }));
    }

    /// <summary>The first messages, and the number of the others.</summary>
    public static IEnumerable<string> Lines(IReadOnlyCollection<string> messages) => messages.Count > LinesMax
        ? messages.Take(LinesMax).Select(Line).Append($"… and {messages.Count - LinesMax} more.")
        : messages.Select(Line);
}
