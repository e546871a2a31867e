using System.Globalization;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using Spectre.Console;

namespace RaftAkka.Tool.Output;

/// <summary>The content of a data directory as text.</summary>
internal static class InspectionText
{
    public static void Write(DataReport report, ToolConsole console)
    {
        switch (report.Verdict)
        {
            case DataVerdict.NotData:
                console.Error.WriteLine($"raftakka: {report.Directory} is not the data directory of a Raft server.");
                return;
            case DataVerdict.InUse:
                console.Error.WriteLine(
                    $"raftakka: {string.Join(' ', report.Damages)} Nothing was read, because a running node changes its files. "
                        + "Stop the node, or use 'raftakka status'.");
                return;
            case DataVerdict.Unreadable:
                console.Error.WriteLine($"raftakka: {report.Directory} cannot be read: {string.Join(' ', report.Damages)}");
                return;
        }

        var output = console.Out;
        output.WriteLine(Headline(report, console.UsesColour));
        output.WriteLine(report.Identity is { } identity
            ? $"server {identity.Server}, group {identity.Group}, cluster {identity.Cluster}"
            : "server unknown: no segment names it");
        if (IsLogUnread(report)) output.WriteLine("members, term, vote and entries unknown: the log could not be read");
        else WriteLog(report, output);
        Tables(report, console);
        if (report.OldData is { } oldData) output.WriteLine($"data from before a repair: {oldData}");
        foreach (var leftover in report.Leftovers) output.WriteLine($"left over: {leftover}");
        foreach (var damage in report.Damages) output.WriteLine($"DAMAGE: {damage}");
    }

    /// <summary>Null unless the data is a journal's.</summary>
    public static string? LastOffset(DataReport report) => report.JournalEnd switch
    {
        null => null,
        var (offset, index) when index == report.Last.Index => $"last offset {offset}",
        var (offset, index) when index < report.Base.Index =>
            $"last offset {offset} at entry {index}, before its log; "
                + "a forced recovery may give out offsets twice",
        var (offset, index) => $"last offset {offset} at entry {index}; a forced recovery moves later events",
    };

    // A log begins with a term. Without a term, the damage is before everything else in the log.
    private static bool IsLogUnread(DataReport report) =>
        report.Verdict == DataVerdict.Damaged && report.HardState.Term == Term.Zero && report.Last == EntryId.Zero;

    private static void WriteLog(DataReport report, TextWriter output)
    {
        output.WriteLine($"members {report.Members?.ToString() ?? "as in the server's file: the log contains no configuration"}");
        output.WriteLine($"term {report.HardState.Term}, vote {report.HardState.Vote?.Value ?? "none"}");
        output.WriteLine($"last {At(report.Last)}");
        output.WriteLine(report.LogLast == report.Base
            ? $"log empty, starts after {At(report.Base)}"
            : $"log {report.Base.Index.Next} to {report.LogLast.Index}, starts after {At(report.Base)}, "
                + $"ends with {At(report.LogLast)}");
        if (LastOffset(report) is { } offset) output.WriteLine(offset);
        if (report.SnapshotBeyondLog is { } snapshot)
            output.WriteLine($"the next start uses the snapshot of {At(snapshot)}, which is ahead of the log, and "
                + "discards the log");
    }

    private static string Headline(DataReport report, bool colours)
    {
        var (word, colour) = report.Verdict == DataVerdict.Valid ? ("VALID", Colours.Good) : ("DAMAGED", Colours.Bad);
        return $"{Rendering.ToText(new Text(word, new Style(colour)), colours)}  {report.Directory}";
    }

    private static void Tables(DataReport report, ToolConsole console)
    {
        if (report.Segments.Count > 0)
        {
            var table = new Table("SEGMENT", "BYTES", "FIRST", "LAST", "TERMS");
            foreach (var segment in report.Segments)
                table.Add(
                    null, segment.Name, Number(segment.Bytes), Index(segment.First), Index(segment.Last), Terms(segment));
            table.Write(console.Out, console.UsesColour);
        }

        if (report.Snapshots.Count == 0) return;
        var snapshots = new Table("SNAPSHOT", "BYTES", "LAST", "TERM", "CHECKSUM");
        foreach (var snapshot in report.Snapshots)
            snapshots.Add(
                snapshot.IsValid ? null : Colours.Bad, snapshot.Name, Number(snapshot.Bytes),
                snapshot.Last.Index.ToString(), snapshot.Last.Term.ToString(), snapshot.IsValid ? "ok" : "DAMAGED");
        snapshots.Write(console.Out, console.UsesColour);
    }

    private static string Terms(SegmentReport segment) =>
        segment.First is not { } first ? "-"
        : first.Term == segment.Last!.Value.Term ? first.Term.ToString()
        : $"{first.Term} to {segment.Last!.Value.Term}";

    private static string Index(EntryId? entry) => entry?.Index.ToString() ?? "-";

    public static string At(EntryId entry) =>
        entry == EntryId.Zero ? "nothing" : $"entry {entry.Index} of term {entry.Term}";

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
