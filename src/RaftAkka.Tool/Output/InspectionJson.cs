using System.Text.Json.Nodes;
using RaftAkka.Operations;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Output;

/// <summary>The content of a data directory as one line of JSON.</summary>
internal static class InspectionJson
{
    public static void Write(DataReport report, ToolConsole console) =>
        console.WriteBytes(JsonLine.Of(Of(report)));

    public static JsonObject Of(DataReport report) =>
        Head(report)
            .WithKnown("lastOffset", report.JournalEnd?.Offset)
            .WithKnown("lastOffsetIndex", report.JournalEnd?.Index.Value)
            .With("segments", report.Segments.ToJson(segment => File(segment.Name, segment.Bytes)
                .With("first", Entry(segment.First)).With("last", Entry(segment.Last))))
            .With("snapshots", report.Snapshots.ToJson(snapshot => File(snapshot.Name, snapshot.Bytes)
                .With("last", Entry(snapshot.Last)).With("valid", snapshot.IsValid)))
            .With("oldData", report.OldData)
            .With("leftovers", report.Leftovers.ToJson(text => text))
            .With("damages", report.Damages.ToJson(text => text));

    private static JsonObject Head(DataReport report) => new()
    {
        ["directory"] = report.Directory,
        ["verdict"] = report.Verdict switch
        {
            DataVerdict.Valid => "valid",
            DataVerdict.Damaged => "damaged",
            DataVerdict.NotData => "not a data directory",
            DataVerdict.Unreadable => "unreadable",
            _ => "in use",
        },
        ["cluster"] = report.Identity?.Cluster.Value,
        ["group"] = report.Identity?.Group.Value,
        ["server"] = report.Identity?.Server.Value,
        ["members"] = report.Members?.Servers.ToJson(member => member.Id.Value),
        ["term"] = report.HardState.Term.Value,
        ["vote"] = report.HardState.Vote?.Value,
        ["base"] = Entry(report.Base),
        ["last"] = Entry(report.Last),
        ["logLast"] = Entry(report.LogLast),
    };

    private static JsonObject File(string name, long bytes) => new() { ["name"] = name, ["bytes"] = bytes };

    private static JsonObject? Entry(EntryId? entry) =>
        entry is { } known ? new() { ["index"] = known.Index.Value, ["term"] = known.Term.Value } : null;
}
