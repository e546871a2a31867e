using System.Buffers;
using System.Globalization;
using System.Text;
using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Builds <c>raftakka-journal</c> command lines that an operator can paste into bash or zsh. Ids and keys
/// come from an application's users, so none of their characters may reach the shell unquoted.
/// </summary>
internal static class MessageAdvice
{
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_./:-");

    /// <param name="verb">The words after the tool's name, such as <c>messages park</c>.</param>
    /// <param name="arguments">Arbitrary strings, which are quoted as needed.</param>
    public static string Command(string verb, params string[] arguments) => string.Join(' ', [
        $"raftakka-journal {verb}{(arguments.Any(one => one.StartsWith('-')) ? " --" : "")}",
        .. arguments.Select(Quote),
    ]);

    public static string Command(string verb, StoredReminder message) =>
        Command(verb, message.Recipient, message.Key);

    /// <param name="className">Empty for all classes.</param>
    /// <param name="state">Empty for all states.</param>
    public static string List(string className, string state = "") =>
        Command("messages list") + Filter(className, state);

    /// <summary>What an operator can do with all failing or all parked messages of a class.</summary>
    public static List<FindingCommand> ForAll(string className, string state) =>
    [
        new("List them", List(className, state)),
        new("Run them now", Command("messages retry --all") + Filter(className, state)),
    ];

    /// <summary>What an operator can do with a failing or parked message.</summary>
    public static List<FindingCommand> For(StoredReminder message)
    {
        var risk = message.Status?.Error == MessageCommands.CrashError ? ", which can end an instance" : "";
        List<FindingCommand> all = [new($"Run it now{risk}", Command("messages retry", message))];
        if (message.Status is not { IsParked: true })
            all.Add(new("Keep it, and end its attempts", Command("messages park", message)));
        all.Add(new("Remove it, which loses its effect for good", Command("messages drop", message)));
        return all;
    }

    public static string Quote(string word) =>
        word is not "" && !word.AsSpan().ContainsAnyExcept(Plain) ? word
        : word.EnumerateRunes().Any(IsHidden) ? $"$'{string.Concat(word.EnumerateRunes().Select(Escape))}'"
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Filter(string className, string state) =>
        (className is "" ? "" : $" --class{(className.StartsWith('-') ? '=' : ' ')}{Quote(className)}")
        + (state is "" ? "" : $" --state {state}");

    // Characters to escape: a terminal or clipboard would alter them, and a backtick would end a command that
    // is quoted in a message.
    private static bool IsHidden(Rune rune) => rune.Value == '`' || Rune.GetUnicodeCategory(rune)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator || (Rune.IsWhiteSpace(rune) && rune.Value != ' ');

    private static string Escape(Rune rune) => IsHidden(rune) || rune.Value is '\'' or '\\' or '!'
        ? string.Concat(Encoding.UTF8.GetBytes($"{rune}").Select(one => $@"\x{one:x2}"))
        : $"{rune}";
}
