using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>A bug that the judge must find. Each takes out one safeguard.</summary>
public enum PlantedBug
{
    None,
    DropsMessages,
    MisnumbersSnapshots,
    ForgetsKeys,
    ConfirmsAnyState,
    LooksUpNoKey,
    ListsNewestFirst,
    IgnoresRevisions,
    SkipsBarrier,
    CopyOutlivesErase,
    CopyOutlivesRestore,
    TrustsLocalLoad,
}

internal static class PlantedBugs
{
    public static JournalCommand InCommand(
        this PlantedBug bug, JournalCommand command, long count, IStateReader state) => (bug, command) switch
        {
            (PlantedBug.DropsMessages, StoreDecisions write) =>
                Changed(write, one => one with { Edits = default }),
            (PlantedBug.MisnumbersSnapshots, StoreSnapshot save) =>
                save with { SequenceNr = save.SequenceNr - 1 },
            (PlantedBug.MisnumbersSnapshots, RemoveSnapshots) => new AdoptRules(),
            (PlantedBug.ForgetsKeys, StoreDecisions write) => Changed(write, one =>
                one.Cause is DecidedCommand cause
                    ? one with { Cause = cause with { Key = new($"{cause.Key.Text}.{count}") } }
                    : one),
            (PlantedBug.IgnoresRevisions, StoreDecisions write)
                when IdRecord.Find(state, write.Id.Span) is { } id =>
                write with { Revision = OutcomeTable.ReadRevision(state, id.Number) },
            _ => command,
        };

    public static ReadOnlyMemory<byte> InAnswer(
        this PlantedBug bug, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) =>
        (bug, RequestDecoder.Decode(query)) switch
        {
            (PlantedBug.ConfirmsAnyState, ReadIdStatus read) =>
                AnswerCodec.Encode(AnswerCodec.Decode(read, answer) with { Highest = 0 }),
            (PlantedBug.LooksUpNoKey, ReadOutcomes read) => DecisionAnswers.Encode(
                AnswerCodec.Decode(read, answer) with { Keys = new UsedKey?[read.Keys.Count] }),
            (PlantedBug.ListsNewestFirst, ReadMessages read) =>
                DecisionAnswers.Encode(AnswerCodec.Decode(read, answer).Reverse().ToList()),
            _ => answer,
        };

    private static StoreDecisions Changed(StoreDecisions write, Func<StoredDecision, StoredDecision> change)
    {
        using var bytes = new Packer();
        foreach (var one in StoredDecision.ReadAll(write.Decisions)) change(one).WriteTo(bytes);
        return write with { Decisions = bytes.ToArray() };
    }
}
