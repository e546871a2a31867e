using System.Text;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Shell;

/// <summary>Reads the lines of a script, and ends it at a line that is not text or is too long.</summary>
internal static class ScriptReader
{
    // Room for the two largest values of a cas, with every character escaped.
    public const int LineLengthMax = 8 << 20;

    // Unlike U+FFFD, this code point is in no text.
    private const char Invalid = '\uFFFF';

    /// <summary>Opens UTF-8, or the encoding that a byte order mark names.</summary>
    public static TextReader Open(Stream input) => new StreamReader(input, Encoding.GetEncoding(
        "utf-8", EncoderFallback.ExceptionFallback, new DecoderReplacementFallback($"{Invalid}")));

    /// <summary>The next line, or null at the end. CRLF yields an additional empty line.</summary>
    public static string? ReadLine(TextReader script)
    {
        var line = new StringBuilder();
        int next;
        while ((next = script.Read()) is not (-1 or '\n' or '\r'))
            if (line.Append((char)next).Length > LineLengthMax)
                throw Refusal($"has more than {LineLengthMax} characters. Shorten it");

        // A comment may be in any encoding.
        var text = line.ToString();
        if (HasInvalid(text) && ShellLine.Split(text).Words.Any(HasInvalid))
            throw Refusal($"is not UTF-8: {text.Replace(Invalid, '?')}. Save the script as UTF-8");
        return next == -1 && text.Length == 0 ? null : text;
    }

    private static bool HasInvalid(string text) => text.Contains(Invalid, StringComparison.Ordinal);

    private static ToolException Refusal(string why) =>
        ToolException.Usage($"A line of the script {why}. That line and those after it were not run.");
}
