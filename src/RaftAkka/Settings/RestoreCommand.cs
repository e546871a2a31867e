using RaftAkka.Operations;

namespace RaftAkka.Settings;

/// <summary>
/// Builds the <c>raftakka restore</c> command line that is equivalent to a server's restore settings.
/// </summary>
internal static class RestoreCommand
{
    /// <param name="settings">Provide the target, with its options, and the point in time to restore.</param>
    /// <param name="group">The group to restore: the server's own, or a sibling.</param>
    public static string For(RaftNodeSettings settings, SiblingGroup group)
    {
        List<string> words =
        [
            "raftakka", "restore", settings.BackupTarget!, "--group", group.Group.Value,
            "--id", $"{group.Server}", "--data", Path.GetFullPath(group.DataDirectory),
        ];
        if (settings.RestoresToPast) words.AddRange(["--to", settings.BackupRestore!]);
        if (group.NewName is { } name) words.AddRange(["--cluster", name.Value]);
        if (group.Choices.Pauses == true) words.Add("--paused");
        if (group.Choices.RepeatsErases is { } repeats)
            words.AddRange(["--later-erases", repeats ? RestoreChoices.Repeat : RestoreChoices.Undo]);
        return string.Join(' ', words.Select(ForShell));
    }

    public static string For(RaftNodeSettings settings) => For(settings, SiblingGroup.Of(settings));

    private static string ForShell(string word) =>
        word.All(c => char.IsLetterOrDigit(c) || "/:.,_+-@".Contains(c)) ? word : $"\"{word}\"";
}
