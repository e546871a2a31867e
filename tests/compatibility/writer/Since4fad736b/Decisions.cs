using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>
/// An aggregate's decisions: with and without events, with each kind of key, and for a message.
/// </summary>
internal static class Decisions
{
    private static readonly byte[] Id = "wallet-anna"u8.ToArray();
    private static readonly string[] Places = ["in the checkpoint", "in the log, größer"];

    public static Scenario Scenario { get; } = new("journal-decisions", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await DecideAsync(new JournalClient(cluster.Client), Places[0]);
        await Scenario.SnapshotAsync(cluster);
        await DecideAsync(new JournalClient(cluster.Client), Places[1]);
    }

    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var journal = new JournalClient(cluster.Client);
        CommandKey[] keys =
            [.. Places.SelectMany(place => new CommandKey[] { new(place), new($"no {place}") })];
        var status = await journal.QueryAsync(new ReadOutcomes(Id, keys), default);
        var pending = await journal.ListRemindersAsync("wallet/"u8.ToArray(), 10, default).ToListAsync();
        return new ClientView
        {
            ["aggregate"] = [$"revision {status.Revision}, with {status.Highest} events"],
            ["keys"] = [.. status.Keys.Select(key => $"{Hex(key?.Fingerprint)}: {Hex(key?.Outcome)}")],
            ["messages"] = [.. pending.Select(message => $"{message.Key}: {Hex(message.Message)}")],
        };

        static string Hex(byte[]? bytes) => bytes is null ? "none" : Convert.ToHexString(bytes);
    }

    private static async Task DecideAsync(JournalClient journal, string place)
    {
        // The serializer with the id 4 stores bytes as they are.
        var handled = new StoredReminder("wallet/anna", "handled") { Token = 1, Message = [4, 0, 7] };
        var edits = ReminderEdit.Encode(
            new[] { handled, handled with { Key = place } }
                .Select(message => new ReminderEdit(ReminderAction.ScheduleKnown, message)));
        using Packer content = new(), stored = new();
        content.Number(EventEncoder.Format).Number(DateTime.UtcNow.Ticks).Text("aggregate").Text("");
        EventFields.Write(stored, Array.IndexOf(Places, place) + 1, [], content.Raw([4, 0, 7]).Written);

        await StoreAsync(
            journal, new(Command(new(place)), stored.ToArray(), edits, Trace: new byte[] { 0, 0 }),
            new(Command(new($"no {place}")), default, default, default),
            new(Command(new(place, DateTime.UtcNow.AddHours(1).Ticks)), default, default, default));
        await StoreAsync(journal, new StoredDecision(new HandledMessage(handled), default, default, default));

        static DecidedCommand Command(CommandKey key) =>
            new(key, Fingerprint: new[] { (byte)key.Text.Length }, Outcome: new byte[] { 0, 0, 0 });
    }

    private static async Task StoreAsync(JournalClient journal, params StoredDecision[] decisions)
    {
        var status = await journal.QueryAsync(new ReadOutcomes(Id, []), default);
        using var bytes = new Packer();
        foreach (var decision in decisions) decision.WriteTo(bytes);
        var write = new StoreDecisions(Id, status.Revision, status.Highest, bytes.ToArray())
        {
            KnownOffset = status.Gaps.LastOffset,
            Retention = TimeSpan.TicksPerDay,
        };
        if (await journal.ExecuteAsync(write, default) is JournalRefusal refusal)
            throw new InvalidOperationException($"The journal has refused the decisions: {refusal}.");
    }
}
