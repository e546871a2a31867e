using Akka.Configuration.Hocon;

namespace RaftAkka.Hocon;

/// <summary>Writes values on one line, as HOCON that reads back the same.</summary>
internal static class HoconWriter
{
    public static string Write(HoconValue value)
    {
        if (value.GetObject() is { } section)
        {
            var fields = section.Items.Select(field => $"{Word(field.Key)} = {Write(field.Value)}");
            return $"{{ {string.Join(", ", fields)} }}";
        }

        if (!value.IsString()) return $"[{string.Join(", ", value.GetArray().Select(Write))}]";
        return HoconTree.ExactText(value) is { } text ? Word(text) : "null";
    }

    /// <summary>A key or a text, in quotes unless it is a plain word.</summary>
    public static string Word(string text) =>
        text is not ("" or "null" or "include") && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? text
            : $"\"{string.Concat(text.Select(Escaped))}\"";

    private static string Escaped(char c) =>
        c is '"' or '\\' ? $"\\{c}" : char.IsControl(c) || c == '\uFFFD' ? $"\\u{(int)c:x4}" : $"{c}";
}
