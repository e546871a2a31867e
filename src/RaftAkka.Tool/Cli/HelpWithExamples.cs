using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace RaftAkka.Tool.Cli;

/// <summary>
/// The standard help text, followed by the verb's examples. A list of commands has only the start of their descriptions.
/// On a terminal, the program's commands are in groups, and a command's exit statuses are a paragraph.
/// </summary>
internal sealed class HelpWithExamples(HelpAction usual, IReadOnlyList<string> rootExamples, bool isTerminal)
    : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        foreach (var listed in command.Subcommands) listed.Description = Summary(listed.Description ?? "");
        var grouped = isTerminal && command is RootCommand
            ? command.Subcommands.Where(one => !one.Hidden).ToList()
            : [];
        if (isTerminal)
            command.Description =
                command.Description?.Replace(" Exit status", "\n\nExit status", StringComparison.Ordinal);

        // The library's layout cannot be changed, but it leaves out hidden commands.
        grouped.ForEach(one => one.Hidden = true);
        var status = usual.Invoke(parseResult);
        grouped.ForEach(one => one.Hidden = false);
        var examples = command is Verb verb ? verb.Examples : rootExamples;

        var output = parseResult.InvocationConfiguration.Output;
        if (grouped is not []) CommandGroups.Write(grouped, output, Math.Min(usual.MaxWidth, 120));
        output.WriteLine(examples.Count == 1 ? "Example:" : "Examples:");
        foreach (var example in examples) output.WriteLine($"  {example}");
        output.WriteLine();
        return status;
    }

    private static string Summary(string description)
    {
        var end = description.IndexOfAny(['.', ':']);
        while (end >= 0 && end + 1 < description.Length && description[end + 1] != ' ')   // As in raft.tls.
            end = description.IndexOfAny(['.', ':'], end + 1);
        return end < 0 ? description : description[..end];
    }
}
