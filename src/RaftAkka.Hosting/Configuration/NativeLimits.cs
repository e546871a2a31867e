using System.Text.RegularExpressions;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;

namespace RaftAkka.Hosting.Configuration;

/// <summary>Reports the types in Akka's settings that a native executable cannot use.</summary>
internal static partial class NativeLimits
{
    private const string TransportClass = "akka.remote.dot-netty.tcp.transport-class";

    private const string Advice =
        "Remove the setting, or use the build for .NET, which is published without -p:Native=true.";

    /// <summary>
    /// The native build sets this switch. <c>RuntimeFeature</c> cannot tell, because the tool turns dynamic
    /// code off for short commands.
    /// </summary>
    public static bool IsNative => AppContext.TryGetSwitch("RaftAkka.IsNative", out var isOn) && isOn;

    public static void Check(HoconValue root, FileFindings findings)
    {
        foreach (var (path, value) in HoconTree.Leaves(root.GetChildObject("akka"), "akka"))
        {
            if (value.IsArray()) value.GetArray().ToList().ForEach(item => Check(item, path, findings));
            else Check(value, path, findings);
        }
    }

    private static void Check(HoconValue value, string path, FileFindings findings)
    {
        if (value.GetString() is not { } name || !TypeAndAssembly().IsMatch(name)) return;

        var message = $"{path} names \"{name}\", which this native executable cannot load. {Advice}";

        // Akka starts without a missing serializer or extension. DotNetty is there, but generates code.
        var isMissing = Type.GetType(name, throwOnError: false) is null;
        if (path == TransportClass && (isMissing || name.Contains("DotNetty", StringComparison.Ordinal)))
            findings.Refuse(value, message);
        else if (isMissing)
            findings.Warn(value, message);
    }

    [GeneratedRegex(@"^[A-Za-z_]\w*(\.[A-Za-z_][\w+]*)+, *[A-Za-z_][\w.]*$")]
    private static partial Regex TypeAndAssembly();
}
