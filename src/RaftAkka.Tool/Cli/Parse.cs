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

    public static GroupName? GroupName(ArgumentResult result) => Named(result, static name => new GroupName(name));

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

    /// <summary>A duration of up to a day. A bare number is in seconds.</summary>
    public static TimeSpan? Duration(ArgumentResult result) => Duration(result, daysMax: 1);

    public static TimeSpan? TimeToLive(ArgumentResult result) =>
        Duration(result, KeyValueLimits.TimeToLiveMax.Days);

    /// <summary>A parser of sizes within bounds, such as <c>512MiB</c> or <c>2GB</c>.</summary>
    public static Func<ArgumentResult, long?> Bytes(string what, long least, long most) => result =>
    {
        var text = result.Tokens[0].Value;
        var isSize = Units.TryBytes(text, out var bytes);
        if (isSize && bytes >= least && bytes <= most) return bytes;
        result.AddError($"invalid {what} '{text}': expected " + (
            !isSize ? $"a number of bytes, or a number and a unit ({Units.OfSizes})."
            : bytes < least ? $"at least {Units.Bytes(least)}."
            : $"at most {Units.Bytes(most)}."));
        return null;
    };

    public static T? OneOf<T>(ArgumentResult result, params (string Word, T Value)[] choices)
    {
        foreach (var (word, value) in choices)
            if (word.Equals(result.Tokens[0].Value, StringComparison.OrdinalIgnoreCase)) return value;
        var words = string.Join(", ", choices.Select(choice => choice.Word));
        result.AddError($"invalid value '{result.Tokens[0].Value}': expected one of {words}.");
        return default;
    }

    /// <summary>Each value may have several addresses, with commas between them.</summary>
    public static string[] Seeds(ArgumentResult result) =>
    [
        .. result.Tokens
            .SelectMany(token => ServerList.Split([token.Value]).DefaultIfEmpty(token.Value))
            .Select(address => Address(result, address)),
    ];

    public static string[] Addresses(ArgumentResult result) =>
        [.. result.Tokens.Select(token => Address(result, token.Value.Trim()))];

    public static string? Address(ArgumentResult result) => Addresses(result)[0];

    /// <summary>An address to listen on; it may be a wildcard.</summary>
    public static string? ListenAddress(ArgumentResult result)
    {
        var text = result.Tokens[0].Value.Trim();
        if (AddressRules.MistakeOfForm(text) is not { } mistake) return text;
        result.AddError($"invalid listen address '{text}': it {mistake}");
        return null;
    }

    private static string Address(ArgumentResult result, string text)
    {
        if (AddressRules.Mistake(text) is { } mistake)
            result.AddError($"invalid server address '{text}': it {mistake}");
        return Protocol.Membership.Addresses.Canonical(text);
    }

    private static TimeSpan? Duration(ArgumentResult result, int daysMax)
    {
        var text = result.Tokens[0].Value;
        var isDuration = Units.TryDuration(text, out var time, defaultUnit: "s");
        if (time >= TimeSpan.FromMilliseconds(1) && time <= TimeSpan.FromDays(daysMax)) return time;
        result.AddError($"invalid duration '{text}': expected " + (isDuration
            ? $"1ms to {daysMax}d."
            : "a positive number with a unit, such as 500ms, 5s or 2m, or a number of seconds."));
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
