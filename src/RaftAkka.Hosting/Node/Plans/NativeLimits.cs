using System.Text.RegularExpressions;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Hosting.Plans;

/// <summary>Reports the types in Akka's settings that a native executable cannot use.</summary>
internal static partial class NativeLimits
{
    private const string DefaultTransport = "akka.remote.dot-netty.tcp";

    private const string Advice =
        "Remove the setting, or use the build for .NET, which is published without -p:Native=true.";

    /// <summary>
    /// The native build sets this switch. <c>RuntimeFeature</c> cannot tell, because the tool turns dynamic
    /// code off for short commands.
    /// </summary>
    public static bool IsNative => AppContext.TryGetSwitch("RaftAkka.IsNative", out var isOn) && isOn;

    public static void Check(HoconValue root, FileFindings findings)
    {
        var transportClasses = Transports(root).Select(section => $"{section}.transport-class").ToList();
        foreach (var path in transportClasses)
        {
            // DotNetty is there, but generates code.
            if (HoconTree.Find(root, path) is { } value && value.GetString() is { } name
                && (IsMissing(name) || name.Contains("DotNetty", StringComparison.Ordinal)))
                findings.Refuse(value, Message(path, name));
        }

        // Akka starts without a missing serializer or extension.
        foreach (var (path, value) in HoconTree.Leaves(root.GetChildObject("akka"), "akka"))
        {
            if (transportClasses.Contains(path)) continue;

            foreach (var item in value.IsArray() ? value.GetArray() : [value])
                if (item.GetString() is { } name && TypeAndAssembly().IsMatch(name) && IsMissing(name))
                    findings.Warn(item, Message(path, name));
        }
    }

    // A port for clients enables the default transport, whatever the file says.
    private static IEnumerable<string> Transports(HoconValue root) =>
        HoconTree.Find(root, "akka.remote.enabled-transports") is { } enabled && enabled.IsArray()
            ? enabled.GetStringList().Union([DefaultTransport])
            : [DefaultTransport];

    private static bool IsMissing(string type)
    {
        try
        {
            return Type.GetType(type, throwOnError: false) is null;
        }
        catch (Exception e) when (e is FileLoadException or ArgumentException)
        {
            return true;   // The assembly's name is malformed.
        }
    }

    private static string Message(string path, string type) =>
        $"{path} names \"{type}\", which this native executable cannot load. {Advice}";

    [GeneratedRegex(@"^[A-Za-z_]\w*(\.[A-Za-z_][\w+]*)+, *[A-Za-z_][\w.-]*($|, *\w+=)")]
    private static partial Regex TypeAndAssembly();
}
