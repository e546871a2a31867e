using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Unicode;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Cli;

/// <summary>The rules for the arguments of all verbs.</summary>
internal static class ArgumentRules
{
    private const string RawArguments = "/proc/self/cmdline";

    /// <summary>The values of all arguments and options that the help calls FILE or DIR.</summary>
    public static IEnumerable<(string Name, string Path)> Paths(ParseResult parsed) =>
        from result in parsed.CommandResult.Children
        let names = result switch
        {
            OptionResult { Option: var option } => (option.Name, Kind: option.HelpName),
            ArgumentResult { Argument: var argument } => (argument.Name, Kind: argument.Name),
            _ => (Name: "", Kind: null),
        }
        where names.Kind is "FILE" or "FILE.conf" or "DIR"
        from token in result.Tokens
        select (names.Name, token.Value);

    /// <summary>The message about the first unusable path; null if there is none.</summary>
    public static string? PathMistake(ParseResult parsed) => (
        from given in Paths(parsed)
        let mistake = PathRules.Mistake(given.Path)
        where mistake is not null
        select $"invalid {given.Name} '{given.Path}': it {mistake}").FirstOrDefault();

    /// <summary>A warning for each path that other programs would take for a standard stream.</summary>
    public static IEnumerable<string> PathWarnings(ParseResult parsed) =>
        from given in Paths(parsed)
        where given.Path == "-"
        select $"{given.Name} '-' stands for a file of that name, and not for standard input or output. If "
            + "you mean that file, write ./- instead.";

    /// <summary>
    /// Whether this process got its arguments as valid UTF-8. .NET replaces other bytes with U+FFFD, so
    /// different keys would become one. Linux shows the bytes, which tells them from a real U+FFFD.
    /// </summary>
    public static bool AreText(string[] arguments) =>
        OperatingSystem.IsWindows() || (File.Exists(RawArguments)
            ? Utf8.IsValid(File.ReadAllBytes(RawArguments))
            : !arguments.Any(argument => argument.Contains('\uFFFD', StringComparison.Ordinal)));

    /// <summary>Escapes the control characters in a message, except for its own line breaks.</summary>
    public static string Printable(string message, IEnumerable<string> arguments)
    {
        foreach (var value in arguments.SelectMany(argument => argument.Split('=')))
            if (value.Contains('\n', StringComparison.Ordinal))
                message = message.Replace(value, MessageText.Line(value), StringComparison.Ordinal);
        var lines = message.Split(["\r\n", "\n"], StringSplitOptions.None);
        return string.Join('\n', lines.Select(MessageText.Line));
    }
}
