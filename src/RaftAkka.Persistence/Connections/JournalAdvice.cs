using System.Text.RegularExpressions;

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

    [GeneratedRegex(
        @"(?<=')raftakka(?= (?:backup|cert|init|inspect|member|recover|repair|restore|status|verify)\b)")]
    private static partial Regex SharedCommand();
}
