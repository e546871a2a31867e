using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

/// <summary>An entry of the section <c>raft</c> in reference.conf, as its text has it.</summary>
/// <param name="Key">The key, without <c>raft</c> before it.</param>
/// <param name="Value">The value, without quotes.</param>
/// <param name="HasComment">Whether a comment stands above the entry, or above the entries directly before it.</param>
internal sealed record ReferenceEntry(string Key, string Value, bool HasComment)
{
    /// <summary>All entries except those that Akka reads.</summary>
    public static IReadOnlyList<ReferenceEntry> All { get; } =
        [.. Read("reference.conf"), .. Read("healing.conf"), .. Read("backup.conf")];

    private static IEnumerable<ReferenceEntry> Read(string file)
    {
        using var reader = new StreamReader(
            typeof(ReferenceConfig).Assembly.GetManifestResourceStream($"RaftAkka.{file}")!);
        var sections = new Stack<string>();
        var hasComment = false;
        while (reader.ReadLine()?.Trim() is { } line)
        {
            if (line.Length == 0) hasComment = false;
            else if (line[0] == '#') hasComment = true;
            else if (line == "}") sections.Pop();
            else if (line.EndsWith('{')) sections.Push(line[..^1].Trim());
            else if (sections.LastOrDefault() == SettingKeys.Root && !sections.Any(SettingKeys.OfAkka.Contains))
                yield return Parse(line, sections, hasComment);
        }
    }

    private static ReferenceEntry Parse(string line, Stack<string> sections, bool hasComment)
    {
        var parts = line.Split(" = ", 2);
        var path = sections.Reverse().Skip(1).Append(parts[0]);
        return new ReferenceEntry(string.Join('.', path), parts[1].Trim('"'), hasComment);
    }
}
