using System.Globalization;
using System.Text.RegularExpressions;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>The names of snapshot files. Other files in the directory are ignored.</summary>
internal static partial class SnapshotFileNames
{
    /// <summary>The subdirectory of the log's directory.</summary>
    public const string Directory = "snapshots";

    private const string Unfinished = ".new";
    private const string SetAside = ".damaged";

    /// <summary>The name of a complete snapshot. The names sort in the order of the snapshots.</summary>
    public static string Of(EntryId last) => string.Create(
        CultureInfo.InvariantCulture, $"snapshot-{last.Index.Value:D20}-{last.Term.Value:D10}.raft");

    /// <summary>The name of a snapshot that is being written. Such files are deleted at start-up.</summary>
    public static string UnfinishedOf(EntryId last) => Of(last) + Unfinished;

    /// <summary>The name of a damaged snapshot, which is kept for inspection.</summary>
    public static string SetAsideOf(EntryId last) => Of(last) + SetAside;

    /// <summary>
    /// The name of a partially received snapshot. It identifies the snapshot, so that receiving can resume.
    /// </summary>
    public static string ReceivedOf(StoredSnapshot announced) => string.Create(CultureInfo.InvariantCulture,
        $"receive-{announced.Last.Index.Value:x}-{announced.Last.Term.Value:x}-{announced.Bytes:x}-{announced.Checksum:x8}");

    public static EntryId? FinishedIn(string name) => Parse(FinishedName(), name, NumberStyles.None);

    /// <summary>The complete snapshots, the newest first. Of two with one index, only one is committed.</summary>
    public static List<EntryId> Finished(IReadOnlyList<string> names) =>
        [.. names.Select(FinishedIn).OfType<EntryId>()
            .OrderByDescending(last => last.Index).ThenByDescending(last => last.Term)];

    public static EntryId? SetAsideIn(string name) =>
        name.EndsWith(SetAside, StringComparison.Ordinal) ? FinishedIn(name[..^SetAside.Length]) : null;

    public static EntryId? ReceivedIn(string name) => Parse(ReceivedName(), name, NumberStyles.AllowHexSpecifier);

    public static bool IsUnfinished(string name) =>
        name.EndsWith(Unfinished, StringComparison.Ordinal) && FinishedIn(name[..^Unfinished.Length]) is not null;

    /// <summary>Whether a file is a complete, damaged or partial snapshot.</summary>
    public static bool IsAny(string name) =>
        FinishedIn(name) is not null || IsUnfinished(name) || SetAsideIn(name) is not null || ReceivedIn(name) is not null;

    private static EntryId? Parse(Regex pattern, string name, NumberStyles style) =>
        pattern.Match(name) is { Success: true } match
        && long.TryParse(match.Groups["index"].ValueSpan, style, CultureInfo.InvariantCulture, out var index)
        && long.TryParse(match.Groups["term"].ValueSpan, style, CultureInfo.InvariantCulture, out var term)
            ? new EntryId(new Term(term), new LogIndex(index))
            : null;

    [GeneratedRegex(@"\Asnapshot-(?<index>[0-9]{20})-(?<term>[0-9]{10,19})\.raft\z")]
    private static partial Regex FinishedName();

    [GeneratedRegex(@"\Areceive-(?<index>[0-9a-f]{1,16})-(?<term>[0-9a-f]{1,16})-[0-9a-f]{1,12}-[0-9a-f]{8}\z")]
    private static partial Regex ReceivedName();
}
