using System.Text.RegularExpressions;
using RaftAkka.Hosts;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Rewrites the advice in server messages. Servers of all releases suggest <c>raftakka</c> commands, which
/// act on one group. A journal's operator should use the same commands of <c>raftakka-journal</c>, which also
/// cover the leases group.
/// </summary>
internal static partial class JournalAdvice
{
    public const string Tool = "raftakka-journal";

    /// <summary>
    /// Replaces <c>raftakka</c> with <c>raftakka-journal</c> in the commands that both have.
    /// </summary>
    public static string In(string text) => SharedCommand().Replace(text, Tool);

    /// <summary>Returns an owner that applies this replacement to its servers' log messages.</summary>
    public static HostOwner For(HostOwner owner) =>
        owner with { Log = logged => owner.Log(LogIds.Reworded(logged, In)) };

    [GeneratedRegex(
        "(?<=')raftakka(?= (?:backups?|cert|init|inspect|member|recover|repair|restore|secret|snapshot"
        + @"|status|verify)\b)")]
    private static partial Regex SharedCommand();
}
