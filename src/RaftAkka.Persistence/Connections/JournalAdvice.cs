using System.Text.RegularExpressions;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Servers of all releases advise commands of raftakka, which act on one group. The operator of a journal has
/// the same commands in raftakka-journal, where they also cover the leases.
/// </summary>
internal static partial class JournalAdvice
{
    public const string Tool = "raftakka-journal";

    /// <summary>The text with that tool in each command that it has.</summary>
    public static string In(string text) => SharedCommand().Replace(text, Tool);

    /// <summary>An application whose log gets that tool's name in the advice of its servers.</summary>
    public static HostOwner For(HostOwner owner) =>
        owner with { Log = logged => owner.Log(LogIds.Reworded(logged, In)) };

    [GeneratedRegex(
        "(?<=')raftakka(?= (?:backups?|cert|init|inspect|member|recover|repair|restore|secret|snapshot"
        + @"|status|verify)\b)")]
    private static partial Regex SharedCommand();
}
