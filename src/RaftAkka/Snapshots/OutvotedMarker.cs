using System.Globalization;
using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// The empty file <c>outvoted-at-INDEX</c> beside the snapshots of a server whose state is wrong. It keeps
/// the server from trusting these snapshots after a restart.
/// </summary>
internal static class OutvotedMarker
{
    private const string Prefix = "outvoted-at-";

    public static string NameOf(LogIndex index) =>
        Prefix + index.Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>The index at which the server was outvoted; null if it was not.</summary>
    public static LogIndex? Find(IEnumerable<string> names) =>
        names.Select(IndexIn).FirstOrDefault(index => index is not null);

    /// <summary>Creates the marker, or deletes it if the index is null.</summary>
    public static void Set(IDisk disk, LogIndex? index)
    {
        foreach (var name in disk.List().Where(name => IndexIn(name) is not null)) disk.Delete(name);
        if (index is { } outvoted)
        {
            using var file = disk.Create(NameOf(outvoted));
            file.Sync();
        }

        disk.SyncDirectory();
    }

    private static LogIndex? IndexIn(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(
            name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            ? new LogIndex(at)
            : null;
}

/// <summary>The server has the <see cref="SnapshotWriter"/> set the marker. Not answered.</summary>
/// <param name="Index">The index at which the server was outvoted; null after its repair.</param>
internal sealed record MarkOutvoted(LogIndex? Index);
