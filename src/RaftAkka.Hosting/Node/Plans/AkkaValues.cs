using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Remote;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Checks the settings that Akka parses itself against the types of their defaults. Akka accepts fewer
/// formats than <see cref="Units"/>, and its exceptions do not mention the key.
/// </summary>
internal static class AkkaValues
{
    private const string Transport = "akka.remote.dot-netty.tcp";
    private const string RemoteResource = "Akka.Remote.Configuration.Remote.conf";

    private static readonly Lazy<Config> AllDefaults = new(() => ReferenceConfig.Node
        .WithFallback(ConfigurationFactory.FromResource<RemoteSettings>(RemoteResource))
        .WithFallback(ConfigurationFactory.Default()));

    /// <summary>The defaults of RaftAkka, Akka.Remote and Akka.</summary>
    public static HoconValue Defaults => AllDefaults.Value.Root;

    /// <summary>Converts a file's values to formats that Akka accepts, and reports invalid ones.</summary>
    public static void Adapt(HoconValue root, FileFindings findings)
    {
        if (root.GetChildObject("akka") is { } akka)
            Adapt(akka, Defaults.GetChildObject("akka"), "akka", findings);
        foreach (var path in SettingKeys.OfAkka.Select(key => $"{SettingKeys.Root}.{key}"))
            if (HoconTree.Find(root, path) is { } value)
                Adapt(value, ReferenceConfig.Default.GetValue(path), path, findings);
    }

    private static void Adapt(HoconValue value, HoconValue usual, string path, FileFindings findings)
    {
        if (usual.IsObject())
        {
            AdaptSection(value, usual.GetObject(), path, findings);
        }
        else if (usual.GetString() is { } example && ReaderFor(example) is { } read && !Reads(read, value))
        {
            // Some of Akka's settings take several kinds of value, such as a number or off.
            var text = value.GetString() ?? "";
            if (Respelt(text, example) is { } respelt)
                value.NewValue(HoconTree.FromText(respelt, HoconTree.OriginOf(value)).Values[0]);
            else if (!(Units.TryBoolean(example, out _) && Units.TryBytes(text, out _)))
                findings.Warn(
                    value, $"{path} is {HoconTree.Describe(value)}. Expected a value like {example}.");
        }
    }

    private static void AdaptSection(HoconValue value, HoconObject usual, string path, FileFindings findings)
    {
        if (value.IsString() && value.GetString() is null) value.NewValue(new HoconObject());
        if (!value.IsObject())
        {
            // A dispatcher setting may hold the name of another dispatcher instead of a section.
            if (!path.EndsWith("dispatcher", StringComparison.Ordinal))
                findings.Refuse(value, $"{path} is {HoconTree.Describe(value)}. Expected a section.");
            return;
        }

        var unknown = 0;
        foreach (var (key, inner) in value.GetObject().Items)
        {
            if (usual.GetKey(key) is { } known) Adapt(inner, known, $"{path}.{key}", findings);
            else if (unknown++ < MessageText.LinesMax) Unknown(inner, key, usual, path, findings);
        }
    }

    // Only checks the transport section and its parents. Akka's other sections also hold keys of its modules
    // and of the application.
    private static void Unknown(HoconValue value, string key, HoconObject usual, string path, FileFindings to)
    {
        if (!Transport.StartsWith(path, StringComparison.Ordinal)) return;

        var nearest = Spelling.Nearest(key, usual.Items.Keys);
        var message = $"{path}.{HoconWriter.Word(key)} is not a setting."
            + (nearest is null ? "" : $" Did you mean {path}.{nearest}?");
        if (path == Transport && nearest is not null) to.Refuse(value, message);
        else if (path == Transport || nearest is not null || key == "tls") to.Warn(value, message);
    }

    private static Action<HoconValue>? ReaderFor(string example) =>
        Units.TryBoolean(example, out _) ? value => value.GetBoolean()
        : IsDuration(example) ? value => value.GetTimeSpan()
        : int.TryParse(example, CultureInfo.InvariantCulture, out _) ? value => value.GetInt()
        : IsSize(example) ? value => value.GetByteSize()
        : null;

    private static string? Respelt(string text, string example) =>
        Units.TryBoolean(text, out var isOn) ? (isOn ? "on" : "off")
        : IsDuration(example) && Units.TryDuration(text, out var t) ? Units.Duration(t.Value)
        : IsSize(example) && Units.TryBytes(text, out var bytes) ? Units.Bytes(bytes)
        : Units.TryWhole(text, out var number) ? number.ToString(CultureInfo.InvariantCulture)
        : null;

    // A default of 0 is a count.
    private static bool IsDuration(string text) => text is not "0" && Units.TryDuration(text, out _);

    private static bool IsSize(string text) => text is [.., 'b' or 'B'] && Units.TryBytes(text, out _);

    private static bool Reads(Action<HoconValue> read, HoconValue value)
    {
        try
        {
            read(value);
            return true;
        }
        catch (Exception e)
            when (e is FormatException or NotSupportedException or OverflowException or ArgumentException)
        {
            return false;
        }
    }
}
