using System.CommandLine;
using System.Globalization;
using System.Text;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// <c>completion</c> of both tools: a script with which a shell completes commands and options. It contains
/// all names, so the Tab key does not have to start a process.
/// </summary>
internal static class CompletionVerb
{
    public static Verb Make(ToolConsole console, RootCommand root)
    {
        var shell = new Argument<string>("SHELL")
        {
            Description = "bash or zsh.",
            CustomParser = result => Parse.OneOf(result, ("bash", "bash"), ("zsh", "zsh")),
        };
        var verb = new Verb(
            "completion",
            "Prints a shell script for tab completion of commands and options. Load the script in your "
                + "shell's startup file.",
            $"source <({root.HelpName} completion bash)",
            $"source <({root.HelpName} completion zsh)")
        {
            shell,
        };
        verb.SetAction(result =>
        {
            if (result.GetRequiredValue(shell) == "zsh") console.Out.WriteLine("autoload -U +X bashcompinit && bashcompinit");
            console.Out.Write(Script(root));
        });
        return verb;
    }

    private static string Script(RootCommand root)
    {
        var commands = Below(root, "").ToList();
        var function = $"_{root.HelpName?.Replace('-', '_')}";
        var script = new StringBuilder(function).Append(
            """
            () {
              local current=${COMP_WORDS[COMP_CWORD]} command='' word commands='' options=''
              for word in "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
                case "$command/$word" in

            """);
        script.Append("      ").AppendJoin('|', commands.Where(command => command.Path.Length > 0).Select(command => command.Path))
            .Append(") command=$command/$word ;;\n    esac\n  done\n  case \"$command\" in\n");
        foreach (var (path, command) in commands)
        {
            script.Append(CultureInfo.InvariantCulture, $"    '{path}') ")
                .Append(CultureInfo.InvariantCulture, $"commands='{Names(command.Subcommands)}' options='{Options(command)}' ;;\n");
        }

        return script.Append(
            """
              esac
              if [[ $current == -* ]]; then commands=$options; fi
              COMPREPLY=($(compgen -W "$commands" -- "$current"))
            }

            """).Append("complete -o default -F ").AppendJoin(' ', function, root.HelpName).Append('\n')
            .ToString();
    }

    private static IEnumerable<(string Path, Command Command)> Below(Command command, string path) =>
        command.Subcommands.SelectMany(inner => Below(inner, $"{path}/{inner.Name}")).Prepend((path, command));

    private static string Options(Command command) => string.Join(
        ' ', command.Options.Where(option => !option.Hidden).Select(option => option.Name).Append("--help").Distinct());

    private static string Names(IEnumerable<Symbol> symbols) => string.Join(' ', symbols.Select(symbol => symbol.Name));
}
