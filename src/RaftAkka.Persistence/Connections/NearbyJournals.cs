using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// A path with one folder too many or too few would make every actor recover empty. But two applications may
/// also keep their journals inside each other, so a nearby journal alone is only worth a warning.
/// </summary>
internal static class NearbyJournals
{
    /// <summary>The cure for a user who does not mean the other journal.</summary>
    public const string BeginElsewhere =
        "To begin another journal, choose a directory that is neither inside nor above that one.";

    /// <summary>Checks the directory of a server that is about to start.</summary>
    /// <param name="source">The name of the settings in the exception.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="intended">The directories of the application's other journals.</param>
    /// <returns>A warning for each other journal that may have events.</returns>
    /// <exception cref="RaftConfigurationException">The server would miss its journal.</exception>
    public static IReadOnlyList<string> Check(
        string source, string directory, IEnumerable<JournalDirectory> intended)
    {
        var own = new JournalDirectory(directory);
        var others = Except(own.JournalsAround(), intended);
        if (FindMissed(own, configured: own, others) is { } meant)
        {
            var id = meant.Identity is { } stored ? $", and cluster-id to {stored.Cluster}" : "";
            throw new RaftConfigurationException(source, [
                $"{Facts(own, meant)} To use that journal, set data-directory to {meant.FullPath}{id}. "
                + BeginElsewhere,
            ]);
        }

        return Warnings(own, others);
    }

    /// <summary>
    /// Finds a journal that an empty start would miss: the configured directory holds it in the layout of
    /// another way of hosting, or it was restored and still waits for its server.
    /// </summary>
    /// <param name="own">The directory in which the journal's server would start.</param>
    /// <param name="configured">The directory in the settings.</param>
    /// <param name="others">The journals nearby.</param>
    public static JournalDirectory? FindMissed(
        JournalDirectory own, JournalDirectory configured, IEnumerable<JournalDirectory> others) =>
        others.Where(own.IsEmptierThan)
            .FirstOrDefault(other => configured.IsDataDirectoryOf(other) || other.IsUnusedRestore);

    public static string Facts(JournalDirectory own, JournalDirectory meant) =>
        $"{own.FullPath} has no events, but {meant.FullPath} has a journal.";

    public static IReadOnlyList<string> Warnings(
        JournalDirectory own, IEnumerable<JournalDirectory> others) =>
    [
        .. others.Where(other => other.MayHaveEvents).Select(other =>
            $"{other.FullPath} has another journal, whose events are not those of {own.FullPath}. If you "
            + "mean that journal, correct the data directory. Otherwise keep the two in directories that are "
            + "not inside each other."),
    ];

    // Only a directory with a journal nearby makes it read the settings of the others.
    public static List<JournalDirectory> Except(
        IEnumerable<JournalDirectory> found, IEnumerable<JournalDirectory> intended) =>
        [.. found.Where(one => !intended.Any(other => other.FullPath == one.FullPath))];
}
