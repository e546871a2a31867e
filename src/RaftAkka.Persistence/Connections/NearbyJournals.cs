using RaftAkka.Settings;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Keeps a journal from starting empty above or inside another one, because a path with one folder too many
/// or too few would make every actor recover empty. Earlier releases allowed that, so two journals that both
/// have events still open.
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
    /// <exception cref="RaftConfigurationException">The server would start empty.</exception>
    public static IReadOnlyList<string> Check(
        string source, string directory, IEnumerable<JournalDirectory> intended)
    {
        var own = new JournalDirectory(directory);
        var others = Except(own.JournalsAround(), intended);
        if (others.Find(own.IsEmptierThan) is { } meant)
        {
            var id = meant.Identity is { } stored ? $", and cluster-id to {stored.Cluster}" : "";
            throw new RaftConfigurationException(source, [
                $"{Facts(own, meant)} To use that journal, set data-directory to {meant.FullPath}{id}. "
                + BeginElsewhere,
            ]);
        }

        return Warnings(own, others);
    }

    public static string Facts(JournalDirectory own, JournalDirectory meant) =>
        $"{own.FullPath} has no events, but {meant.FullPath} has a journal.";

    public static IReadOnlyList<string> Warnings(
        JournalDirectory own, IEnumerable<JournalDirectory> others) =>
    [
        .. others.Where(other => other.MayHaveEvents).Select(other =>
            $"{other.FullPath} has another journal, whose events are not those of {own.FullPath}. Keep the "
            + "two in directories that are not inside each other."),
    ];

    // Only a directory with a journal nearby makes it read the settings of the others.
    public static List<JournalDirectory> Except(
        IEnumerable<JournalDirectory> found, IEnumerable<JournalDirectory> intended) =>
        [.. found.Where(one => !intended.Any(other => other.FullPath == one.FullPath))];
}
