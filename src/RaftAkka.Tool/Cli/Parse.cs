using System.CommandLine.Parsing;
using System.Globalization;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Cli;

/// <summary>Parsers for option values. Their errors name the accepted values.</summary>
internal static class Parse
{
    public static ServerId? ServerId(ArgumentResult result) => Named(result, static name => new ServerId(name));

    public static ClusterId? ClusterId(ArgumentResult result) => Named(result, static name => new ClusterId(name));

    public static int? Port(ArgumentResult result)
    {
        if (PortNumber(result.Tokens[0].Value) is { } port) return port;
        result.AddError($"invalid port '{result.Tokens[0].Value}': expected 1 to 65535.");
        return null;
    }

    /// <summary>A parser of whole numbers within bounds.</summary>
    public static Func<ArgumentResult, int?> Count(string what, int least, int most) => result =>
    {
        if (int.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count >= least && count <= most)
            return count;
        result.AddError($"invalid {what} '{result.Tokens[0].Value}': expected {least} to {most}.");
        return null;
    };

    public static long? Revision(ArgumentResult result)
    {
        if (long.TryParse(result.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) && revision > 0)
            return revision;
        result.AddError($"invalid revision '{result.Tokens[0].Value}': expected a number from 1.");
        return null;
    }

    public static LeaseId Lease(ArgumentResult result)
    {
        if (!LeaseId.TryParse(result.Tokens[0].Value, out var lease) || lease.IsNone)
            result.AddError($"invalid lease '{result.Tokens[0].Value}': expected the hexadecimal id that 'lease grant' wrote.");
        return lease;
    }

    public static TimeSpan? Duration(ArgumentResult result)
    {
        if (Durations.Parse(result.Tokens[0].Value) is { } time) return time;
        result.AddError($"invalid duration '{result.Tokens[0].Value}': {Durations.Form}.");
        return null;
    }

    public static T? OneOf<T>(ArgumentResult result, params (string Word, T Value)[] choices)
    {
        foreach (var (word, value) in choices)
            if (word == result.Tokens[0].Value) return value;
        var words = string.Join(", ", choices.Select(choice => choice.Word));
        result.AddError($"invalid value '{result.Tokens[0].Value}': expected one of {words}.");
        return default;
    }

    public static string[] Addresses(ArgumentResult result)
    {
        foreach (var token in result.Tokens)
        {
            if (AddressRules.Mistake(token.Value) is { } mistake)
                result.AddError($"invalid server address '{token.Value}': it {mistake}");
        }
        return [.. result.Tokens.Select(token => Protocol.Membership.Addresses.Canonical(token.Value))];
    }

    /// <summary>An address to listen on; it may be a wildcard.</summary>
    public static string? ListenAddress(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (AddressRules.MistakeOfForm(text) is not { } mistake) return text;
        result.AddError($"invalid listen address '{text}': it {mistake}");
        return null;
    }

    private static int? PortNumber(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and <= 65535
            ? port
            : null;

    private static T? Named<T>(ArgumentResult result, Func<string, T> make) where T : struct
    {
        try
        {
            return make(result.Tokens[0].Value);
        }
        catch (ArgumentException refused)
        {
            result.AddError(WithoutParameterName(refused.Message));
            return null;
        }
    }

    private static string WithoutParameterName(string message) => message.Split(" (Parameter ")[0];
}
