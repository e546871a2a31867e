using System.CommandLine;

namespace RaftAkka.Tool.Cli;

/// <summary>The headings that group the subcommands of both tools in the help text on a terminal.</summary>
internal static class CommandGroups
{
    private static readonly (string Title, string Commands)[] All =
    [
        ("Run servers", "up node init check secret cert"),
        ("Watch a cluster", "status page verify bench"),
        ("Read and write keys", "put get del cas list txn watch compact store"),
        ("Leases and locks", "lease lock elect"),
        ("Read the journal", "ids events snapshots last-offset"),
        ("Manage the application's work", "messages reminders projections views catalog"),
        ("Erase and move data", "erase purge export import"),
        ("Change a cluster", "member transfer snapshot repair"),
        ("Back up and recover", "backup backups restore inspect recover"),
        ("Shell", "completion"),
    ];

    /// <exception cref="InvalidOperationException">A command has no group.</exception>
    public static void Write(IReadOnlyList<Command> commands, TextWriter output, int width)
    {
        var names = All.SelectMany(group => group.Commands.Split(' ')).ToList();
        var indent = commands.Max(command => command.Name.Length) + 4;
        foreach (var group in commands.OrderBy(command => names.IndexOf(command.Name)).GroupBy(TitleOf))
        {
            output.WriteLine($"{group.Key}:");
            foreach (var command in group)
                foreach (var (at, line) in Wrap(command.Description ?? "", width - indent).Index())
                    output.WriteLine((at == 0 ? $"  {command.Name}" : "").PadRight(indent) + line);
            output.WriteLine();
        }
    }

    private static string TitleOf(Command command) =>
        All.First(group => group.Commands.Split(' ').Contains(command.Name)).Title;

    private static IEnumerable<string> Wrap(string text, int width)
    {
        var line = "";
        foreach (var word in text.Split(' '))
        {
            var isFull = line is not "" && line.Length + 1 + word.Length > width;
            if (isFull) yield return line;
            line = isFull || line is "" ? word : $"{line} {word}";
        }

        yield return line;
    }
}
