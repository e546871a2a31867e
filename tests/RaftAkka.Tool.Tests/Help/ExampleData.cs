using System.Security.Cryptography;
using System.Text;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Log;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Tool.Tests.Help;

/// <summary>The keys, events and files that the examples of the help take for granted.</summary>
internal static class ExampleData
{
    private const int Events = 1201;

    public static async Task FillStoreAsync(RaftClient raft)
    {
        var store = new KeyValueClient(raft);
        await store.PutAsync("colour", "blue");
        await store.PutAsync("seat/12", "free");
        Assert.True(LeaseId.TryParse("694d77aa9e38260f", out var lease));
        await store.RevokeLeaseAsync(lease);
        await store.GrantLeaseAsync(TimeSpan.FromHours(1), lease);
    }

    /// <summary>Changes keys until a watch has seen enough.</summary>
    public static async Task ChangeKeysAsync(RaftClient raft, Task watch)
    {
        var store = new KeyValueClient(raft);
        while (!watch.IsCompleted)
        {
            await store.PutAsync("colour", "red");
            await store.PutAsync("config/mode", "on");
            await store.DeleteAsync("config/mode");
        }
    }

    public static async Task FillJournalAsync(RaftClient raft)
    {
        byte[] sales = [.. "sales"u8], orders = [.. "orders"u8];
        var former = new ViewSelection([], [[.. "order-"u8]]).Encode();
        var all = new ViewSelection([], []).Encode();
        var report = new CopyReport("a folder", all);
        var expiry = new StoredReminder("orders/42", "expiry") { Message = [0, 0] };
        var message = expiry with { Key = "$from/cart-7/r0000000000000002.0001" };
        JournalCommand[] commands =
        [
            new AdoptCatalog(),
            new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, message)])),
            new RegisterProjection(sales, Tag: default, Workers: 1),
            new ResetProjection(sales, AfterOffset: 41),
            new RegisterView(orders, former, Token: 1),
            new RegisterView(orders, all, Token: 2),
            new ReportCopy(orders, "5f0c9a17e2d3"u8.ToArray(), report, HasNewFolder: false),
            new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, expiry)])),
        ];
        var journal = new JournalClient(raft);
        foreach (var command in commands) await journal.ExecuteAsync(command, CancellationToken.None);
    }

    public static void WriteExport(string file)
    {
        string[] lines =
        [
            """{"type":"header","format":"raftakka-journal","version":1}""",
            .. Enumerable.Range(1, Events).Select(number =>
                $$"""
                {"type":"event","offset":{{number}},"persistenceId":"account-7","sequenceNr":{{number}},
                "timestamp":"2026-03-01T12:00:00Z","writer":"w","tags":["order"],"adapterManifest":"",
                "serializerId":1,"manifest":"","payload":"MQ=="}
                """.ReplaceLineEndings("")),
            $$"""{"type":"lastOffset","offset":{{Events}}}""",
            $$"""{"type":"id","persistenceId":"account-7","highestSequenceNr":{{Events}}}""",
        ];
        var text = string.Concat(lines.Select(line => $"{line}\n"));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        File.WriteAllText(file, text + $$"""{"type":"end","sha256":"{{hash}}"}""" + "\n");
    }

    /// <summary>Writes the directory of one server of three, whose log may be doubtful.</summary>
    public static void WriteDataDirectory(string path, bool isDoubtful)
    {
        var identity = new LogIdentity(
            new ClusterId("demo"), new GroupName("raft"), new ServerId(Path.GetFileName(path)));
        var members = Configuration.Of(
            Enumerable.Range(1, 3).Select(n => new Member(new ServerId($"n{n}"), $"127.0.0.1:{n}")));
        using (var disk = FileDisk.At(path))
        using (var log = SegmentedLog.Open(
            disk, identity, new LogSettings { SegmentBytes = 64 * 1024 }, new DiskId(7)))
        {
            log.Append(new HardState(new Term(3), null));
            log.Append(LogEntry.Create(
                new EntryId(new Term(3), new LogIndex(1)), EntryKind.Configuration,
                ConfigurationCodec.Encode(members)));
            log.Sync();
            log.Finish();
        }

        if (!isDoubtful) return;

        // The remains of a torn write follow the last record.
        var segment = Path.Combine(path, "00000001.seg");
        var bytes = File.ReadAllBytes(segment);
        bytes[Array.FindLastIndex(bytes, one => one != 0) + 64] = 1;
        File.WriteAllBytes(segment, bytes);
    }
}
