using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>An aggregate's events and messages with headers.</summary>
internal static class WithHeaders
{
    private static readonly byte[] Id = "wallet-anna"u8.ToArray();

    public static Scenario Scenario { get; } = new("journal-headers", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await DecideAsync(new JournalClient(cluster.Client), "in the checkpoint");
        await Scenario.SnapshotAsync(cluster);
        await DecideAsync(new JournalClient(cluster.Client), "in the log, größer");
    }

    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var journal = new JournalClient(cluster.Client);
        var page = await journal.QueryAsync(new ReadPage(Source.Id, Id, 0, long.MaxValue), default);
        var pending = await journal.ListRemindersAsync("wallet/"u8.ToArray(), 10, default).ToListAsync();
        return new ClientView
        {
            ["events"] =
                [.. page.ReadItems().Select(one => Text(RawEvent.Decode(0, one.Bytes.Span).Headers))],
            ["messages"] = [.. pending.Select(message => Text(RawReminder.Of(message).Headers))],
            ["has headers"] = [$"{await journal.QueryAsync(new ReadUseOfHeaders(), default)}"],
        };

        static string Text(EventHeaders? headers) => string.Join(' ', headers!);
    }

    private static async Task DecideAsync(JournalClient journal, string place)
    {
        // The serializer with the id 4 stores bytes as they are.
        byte[] value = [4, 0, 7];
        var headers = HeaderCodec.Encode(new() { ["place"] = place, ["empty"] = "" });
        var status = await journal.QueryAsync(new ReadOutcomes(Id, []), default);
        var message =
            new StoredReminder("wallet/anna", place) { Message = MessageHeaders.Join(headers, value) };
        using Packer content = new(), stored = new(), decision = new();
        EventContent.WriteStart(content, DateTime.UtcNow.Ticks, "aggregate", "", headers).Raw(value);
        EventFields.Write(stored, status.Highest + 1, [], content.Written);
        new StoredDecision(
            new DecidedCommand(new(place), Fingerprint: default, Outcome: new byte[] { 0, 0, 0 }),
            stored.ToArray(), ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, message)]),
            Trace: default).WriteTo(decision);

        var write = new StoreDecisions(Id, status.Revision, status.Highest, decision.ToArray())
        {
            KnownOffset = status.Gaps.LastOffset,
            Retention = TimeSpan.TicksPerDay,
        };
        var reply = await journal.ExecuteAsync(new StoreDecisionsWithHeaders(write), default);
        if (reply is JournalRefusal refusal)
            throw new InvalidOperationException($"The journal has refused the decision: {refusal}.");
    }
}
