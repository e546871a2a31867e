using System.Globalization;
using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// The empty file <c>outvoted-at-INDEX</c> beside the snapshots of a server whose state is wrong. It keeps
/// the server from trusting these snapshots after a restart. The files <c>diverged-at-TIME</c>, in Unix
/// milliseconds, are the history of such verdicts, and outlive a repair.
/// </summary>
internal static class OutvotedMarker
{
    private const string Prefix = "outvoted-at-";
    private const string HistoryPrefix = "diverged-at-";

    public static string NameOf(LogIndex index) =>
        Prefix + index.Value.ToString(CultureInfo.InvariantCulture);

    public static bool IsAny(string name) =>
        (NumberIn(name, Prefix) ?? NumberIn(name, HistoryPrefix)) is not null;

    /// <summary>The index at which the server was outvoted; null if it was not.</summary>
    public static LogIndex? Find(IEnumerable<string> names) =>
        names.Select(IndexIn).FirstOrDefault(index => index is not null);

    public static long[] History(IEnumerable<string> names) =>
        [.. names.Select(name => NumberIn(name, HistoryPrefix)).OfType<long>()];

    /// <summary>
    /// Creates the marker, or deletes it if the index is null. Replaces the history, if given.
    /// </summary>
    public static void Set(IDisk disk, LogIndex? index, IReadOnlyList<long>? history = null)
    {
        var known = history is null ? [] : History(disk.List());
        foreach (var time in history?.Except(known) ?? []) disk.Create($"{HistoryPrefix}{time}").Dispose();
        foreach (var time in known.Except(history ?? [])) disk.Delete($"{HistoryPrefix}{time}");

        foreach (var name in disk.List().Where(name => IndexIn(name) is not null)) disk.Delete(name);
        if (index is { } outvoted)
        {
            using var file = disk.Create(NameOf(outvoted));
            file.Sync();
        }

        disk.SyncDirectory();
    }

    private static LogIndex? IndexIn(string name) =>
        NumberIn(name, Prefix) is { } at ? new LogIndex(at) : null;

    private static long? NumberIn(string name, string prefix) =>
        name.StartsWith(prefix, StringComparison.Ordinal)
        && long.TryParse(
            name.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            ? at
            : null;
}

/// <summary>The server has the <see cref="SnapshotWriter"/> set the marker. Not answered.</summary>
/// <param name="Index">The index at which the server was outvoted; null after its repair.</param>
/// <param name="History">The times of the recent verdicts; null to keep the stored ones.</param>
internal sealed record MarkOutvoted(LogIndex? Index, IReadOnlyList<long>? History = null);
