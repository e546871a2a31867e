using System.Globalization;
using System.Text;

namespace RaftAkka.Hocon;

/// <summary>Reads the tokens of one file: white space, comments, punctuation, strings and paths.</summary>
internal sealed class HoconScanner(string file, string text)
{
    /// <summary>The value of <see cref="Next"/> at the end of the file.</summary>
    public const char End = '\0';

    // Deviation: the specification also reserves '+', but Akka.NET configurations use it in unquoted strings.
    private const string Reserved = "$\"{}[]:=,#`^?!@*&\\";

    private int _at;
    private int _line = 1;

    public HoconOrigin Origin => new(file, _line);

    /// <summary>
    /// The next character, which must be valid UTF-8. Comments are not checked, so they may use a legacy
    /// encoding.
    /// </summary>
    public char Next => _at == text.Length ? End
        : text[_at] is not ('\0' or '\uFFFD') ? text[_at]
        : throw Mistake("This line is not UTF-8 text. Save the whole file as UTF-8.");

    public bool IsAtComment => Next == '#' || IsAt("//");

    public bool IsAtUnquoted => Next is not (End or '\n') && !IsSpace(Next)
        && !Reserved.Contains(Next, StringComparison.Ordinal) && !IsAt("//") && !IsAt("+=");

    // Every error mentions a lone CR, which may be its cause: editors show a line break, but HOCON sees a
    // space.
    public HoconException Mistake(string message) => new(
        Origin,
        text.AsSpan().Count('\r') > text.AsSpan().Count("\r\n")
            ? $"{message} A line of this file ends with CR alone. Save it with LF or CRLF line ends."
            : message);

    public bool IsAt(string sign) => text.AsSpan(_at).StartsWith(sign, StringComparison.Ordinal);

    public bool Take(string sign)
    {
        if (!IsAt(sign)) return false;
        _at += sign.Length;
        return true;
    }

    /// <summary>Takes a word, unless it is only the start of a longer one.</summary>
    public bool TakeWord(string word)
    {
        var start = _at;
        if (Take(word) && !IsAtUnquoted) return true;
        _at = start;
        return false;
    }

    /// <summary>Takes white space within a line.</summary>
    public string Space()
    {
        var start = _at;
        while (IsSpace(Next)) _at++;
        return text[start.._at];
    }

    /// <summary>Skips white space, comments and line breaks.</summary>
    public void SkipBlank()
    {
        while (true)
        {
            if (IsSpace(Next) || Next == '\n') Advance();
            else if (IsAtComment) SkipComment();
            else return;
        }
    }

    public string Unquoted()
    {
        var start = _at;
        while (IsAtUnquoted) _at++;
        return text[start.._at];
    }

    public string Quoted()
    {
        if (Take("\"\"\"")) return MultiLine();

        var result = new StringBuilder();
        Advance();
        while (!Take("\""))
        {
            if (Next is End or '\n')
                throw Mistake("A quoted text is not closed on its line. Add the missing '\"'.");
            result.Append(Take("\\") ? Escaped() : Advance());
        }

        return result.ToString();
    }

    /// <summary>Consumes a dot-separated key path, and the white space around it.</summary>
    public string[] KeyPath()
    {
        Space();
        var keys = new List<string>();
        do keys.Add(Key());
        while (keys.Count <= HoconLimits.DepthMax && Take("."));
        return [.. keys];
    }

    private string Key()
    {
        var (key, start) = (new StringBuilder(), _at);
        while (true)
        {
            var space = Space();
            if (Next != '"' && !IsAtUnquoted) break;
            key.Append(space);
            if (Next == '.') break;
            if (Next == '"') key.Append(Quoted());
            else key.Append(Advance());
            if (key.Length > HoconLimits.KeyLengthMax)
                throw Mistake($"A key has more than {HoconLimits.KeyLengthMax} characters. Shorten it.");
        }

        if (!text.AsSpan(start.._at).IsWhiteSpace()) return key.ToString();
        var found = Next is End or '\n' ? "the end of the line" : $"'{Next}'";
        throw Mistake($"Expected a key, but found {found}. Write KEY = VALUE; a comment starts with '#'.");
    }

    private void SkipComment()
    {
        var rest = text.AsSpan(_at);
        var comment = rest.IndexOf('\n') is >= 0 and var length ? rest[..length] : rest;

        // An editor shows the text after a CR as a line of its own, but HOCON would drop it.
        if (comment.TrimEnd().Contains('\r')) throw Mistake("This comment hides the text after it.");
        _at += comment.IndexOf('\0') is >= 0 and var zero ? zero : comment.Length;
    }

    private string MultiLine()
    {
        var (origin, start) = (Origin, _at);
        while (!Take("\"\"\""))
        {
            if (Next == End)
                throw new HoconException(origin, "A text in '\"\"\"' is never closed. Add the missing end.");
            Advance();
        }

        while (Next == '"') _at++;   // The last three quotes end the text.
        return text[start..(_at - 3)];
    }

    private char Escaped()
    {
        if ("\"\\/bfnrt".IndexOf(Next, StringComparison.Ordinal) is >= 0 and var known)
        {
            _at++;
            return "\"\\/\b\f\n\r\t"[known];
        }

        if (!Take("u") || _at + 4 > text.Length || !ushort.TryParse(
                text.AsSpan(_at, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var c))
            throw Mistake(@"A backslash in quotes starts no valid escape. In a path, write '/' or '\\'.");
        _at += 4;
        return (char)c;
    }

    private char Advance()
    {
        if (Next == '\n') _line++;
        return text[_at++];
    }

    private static bool IsSpace(char c) =>
        c != '\n' && (char.IsWhiteSpace(c) || c is '\uFEFF' or (>= '\u001C' and <= '\u001F'));
}
