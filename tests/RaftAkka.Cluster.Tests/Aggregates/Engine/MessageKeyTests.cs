using System.Text;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The key that the handler of a message or a reminder passes on to another service.</summary>
public sealed class MessageKeyTests : CartTest
{
    private const long Hour = TimeSpan.TicksPerHour;

    private static readonly Relay ToBob = new(["bob"]);

    public MessageKeyTests()
    {
        Start<Relaying>();
        Caller = NewCaller<Relaying>();
    }

    [Fact]
    public void A_chain_of_messages_and_reminders_has_the_same_keys_after_a_restore()
    {
        var chain = new Relay(["bob", "later", "cy", "later", "later"]);
        Adopt();
        var restore = Journal.Backup();
        var lost = KeysOf(chain, "k");

        Restore(restore);
        Pass(seconds: 3600);
        KeysOf(chain, "meanwhile");

        Assert.Equal(lost, KeysOf(chain, "k"));
        Assert.Equal(5, lost.Distinct().Count());
    }

    [Fact]
    public void Before_the_adoption_each_decision_draws_new_keys_and_stores_nothing_new()
    {
        var restore = Journal.Backup();
        var lost = KeysOf(ToBob, "k");

        Restore(restore);
        Execute(ToBob, "k");

        var stored = Encoding.UTF8.GetString(RawReminder.Of(Pending()[0]).ToJson());
        Assert.DoesNotContain("idempotencyKey", stored, StringComparison.Ordinal);
        Assert.NotEqual(lost, DeliverAll());
    }

    [Fact]
    public void A_pending_message_keeps_its_key_at_the_adoption_and_its_effects_follow_from_it()
    {
        Execute(new Relay(["bob", "cy"]));
        var restore = Journal.Backup();
        var before = DeliverAll();

        Restore(restore);
        Adopt();
        restore = Journal.Backup();
        var after = DeliverAll();
        Restore(restore);

        Assert.Equal(before[0], after[0]);
        Assert.Equal(after, DeliverAll());
    }

    [Fact]
    public void Different_effects_have_different_keys_even_if_a_restore_has_freed_the_callers_key()
    {
        Adopt();
        var restore = Journal.Backup();
        List<string> keys = [.. KeysOf(ToBob, "k"), .. KeysOf(ToBob, "other"), .. KeysOf(ToBob, "k", "cy")];
        keys.AddRange([.. KeysOf(ToBob, key: null), .. KeysOf(ToBob, key: null)]);

        Restore(restore);
        keys.AddRange(KeysOf(new Relay(["bob"], Copies: 2), "k"));

        Assert.Equal(7, keys.Distinct().Count());
    }

    [Fact]
    public void A_key_with_messages_never_expires_and_an_expired_one_has_sent_none()
    {
        Adopt();
        var first = KeysOf(ToBob, "sent");
        Assert.Empty(KeysOf(new Relay([]), "idle"));

        PassADay();

        Assert.Empty(KeysOf(ToBob, "sent"));
        Assert.NotEqual(first[0], Assert.Single(KeysOf(ToBob, "idle")));
    }

    [Fact]
    public void Parking_a_retry_and_an_export_keep_a_key()
    {
        var empty = Journal.Backup();
        Adopt();
        Execute(ToBob, "k");
        var restore = Journal.Backup();
        var key = DeliverAll();
        Restore(restore);

        Change(MessageAction.Park);
        var path = Path.Combine(Directory.CreateTempSubdirectory("raftakka-").FullName, "export");
        using (var file = new ExportFile(path))
            new JournalCopy(new RaftRecords(Journal.Client).Export(), file, default).Run();
        Restore(empty);
        new JournalCopy(ExportFile.Read(path), new RaftRecords(Journal.Client), default).Run();
        Change(MessageAction.Retry);

        Assert.Contains($"\"idempotencyKey\":\"{key[0]}\"", File.ReadAllText(path), StringComparison.Ordinal);
        Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);
        Assert.Equal(key, DeliverAll());
    }

    [Fact]
    public void Each_life_of_a_sender_has_its_own_keys_and_a_surviving_message_keeps_its_key()
    {
        Adopt();
        Execute(ToBob, "k");
        var restore = Journal.Backup();
        var first = DeliverAll();
        Restore(restore);

        EraseAnn();
        Assert.Equal(first, DeliverAll());

        PassADay();
        Assert.NotEqual(first[0], Assert.Single(KeysOf(ToBob, "k")));
    }

    [Fact]
    public void A_commands_own_key_stays_that_of_release_080_until_its_id_is_erased()
    {
        var before = KeyOfFailedPayment();
        Adopt();
        var adopted = KeyOfFailedPayment();

        AddEach("jam");
        EraseAnn();

        Assert.Equal(
            ["40d1bbd8b1d7f265b03685381f691749", before, "bd1a435792cf707d2063245767c6dfb9"],
            [before, adopted, KeyOfFailedPayment()]);

        string KeyOfFailedPayment()
        {
            Start<PayingCart>();
            var call = NewCaller().CallAsync<int>(InputKind.Command, "ann", new Pay("tea"), "k", default);
            Pass(seconds: 0);
            Do(() => Provider.Calls[^1].End.SetException(new IOException("No answer.")));
            Fails(call, AggregateFailure.Faulted);
            return Provider.Calls[^1].Context.IdempotencyKey;
        }
    }

    [Fact]
    public void A_command_keeps_its_key_if_an_erase_overtakes_its_handler()
    {
        Adopt();
        AddEach("jam");
        Start<PayingCart>();
        _ = NewCaller().CallAsync<int>(InputKind.Command, "ann", new Pay("tea"), "k", default);
        Pass(seconds: 0);

        EraseAnn();
        Do(() => Provider.Calls[0].End.SetResult());
        Pass(seconds: 1);

        Assert.Equal(2, Provider.Calls.Count);
        Assert.Single(Provider.Calls.DistinctBy(call => call.Context.IdempotencyKey));
    }

    [Fact]
    public void The_keys_are_a_format()
    {
        Adopt();

        Assert.Equal(
            ["db5ab36a4acd9d8fc09a33b5c7bbbedb", "6bf258f400b8f8d3ad0d2107609b401a"],
            KeysOf(new Relay(["bob", "later"]), "k"));
    }

    [Theory]
    [InlineData("a", "", "b", "")]
    [InlineData("", """{"$id":"1","$type":"Shop.Charge, Shop"}""", "", """{"$type":"Shop.Refund, Shop"}""")]
    public void The_type_counts_by_its_manifest_or_its_name_in_Akkas_JSON(
        string manifest, string payload, string otherManifest, string otherPayload)
    {
        Adopt();
        var restore = Journal.Backup();

        var key = StoredKeyOf(manifest, payload);

        Assert.Equal(key, StoredKeyOf(manifest, $"{payload} with other values"));
        Assert.NotEqual(key, StoredKeyOf(otherManifest, otherPayload));

        Guid StoredKeyOf(string name, string text)
        {
            restore();
            using var message = new Packer();
            Schedule(message.Number(1).Text(name).Raw(Encoding.UTF8.GetBytes(text)).ToArray(), interval: 0);
            return new Reminder(Pending()[0], store: null!).Id;
        }
    }

    [Fact]
    public void Each_time_of_a_repeating_reminder_has_its_own_key_even_if_a_restore_skips_some()
    {
        Adopt();
        var empty = Journal.Backup();
        Execute(ToBob);
        var message = Pending()[0].Message;
        Restore(empty);
        Schedule(message, interval: Hour);
        var restore = Journal.Backup();
        List<string> lost = [DeliverAt(hour: 0), DeliverAt(hour: 1), DeliverAt(hour: 2), DeliverAt(hour: 3)];

        Restore(restore);

        Assert.Equal([lost[0], lost[3]], [DeliverAt(hour: 2), DeliverAt(hour: 3)]);
        Assert.Equal(4, lost.Distinct().Count());

        string DeliverAt(int hour)
        {
            var now = hour * Hour;
            Journal.Apply(
                new ClaimReminders("cart/"u8.ToArray(), now, 1, 1, 1) { IgnoresLeaderClock = true });
            Notify(Pending());
            return Provider.Calls[^1].Item;
        }
    }

    private void Adopt() => Journal.Apply(new AdoptCatalog());

    private void EraseAnn() => End(Journal.Client.EraseAsync(Ann, default, new() { Aggregate = "cart/ann" }));

    // The log's time only moves with writes.
    private void PassADay()
    {
        for (var hour = 1; hour <= 25; hour++)
        {
            Link.LeaderAhead = new TimeSpan(hour * Hour);
            Execute(new Relay([]), id: "other");
        }
    }

    private void Restore(Action backup)
    {
        backup();
        Start<Relaying>();
    }

    private void Change(MessageAction action) =>
        Journal.Apply(new ChangeMessages(MessageEdit.Encode([new(action, Pending()[0])]), NodeTime: 0));

    // The first decision of "ann", as no handler can make it.
    private void Schedule(byte[] message, long interval)
    {
        StoredReminder reminder = new("cart/bob", "r") { Token = 1, Interval = interval, Message = message };
        var decision = new StoredDecision(
            new DecidedCommand(new("k"), default, default), Events: default,
            ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, reminder)]), Trace: default);
        using var bytes = new Packer();
        Journal.Apply(new StoreDecisions(Ann, 0, 0, decision.WriteTo(bytes).ToArray()) { Retention = Hour });
    }

    private List<string> KeysOf(Relay command, string? key, string id = "ann")
    {
        Execute(command, key, id);
        return DeliverAll();
    }

    private List<string> DeliverAll()
    {
        Provider.Calls.Clear();
        while (Pending() is [_, ..] pending && !Link.IsExhausted) Notify(pending);
        return Provider.Calls.ConvertAll(call => call.Item);
    }

    /// <summary>Goes on as a message to the next cart, or as a reminder if that is "later".</summary>
    internal sealed record Relay(IReadOnlyList<string> Next, int Copies = 1) : ICommand;

    private sealed class Relaying : Cart
    {
        public Relaying(Provider provider)
        {
            Handle<Relay>((_, relay) => PassOn(relay));
            HandleMessage<Relay>((_, relay, context) =>
            {
                provider.Calls.Add((context.IdempotencyKey, context, new()));
                return PassOn(relay);
            });
        }

        private Changes PassOn(Relay relay) => relay.Next switch
        {
            [] => NoChanges,
            ["later", ..] => ScheduleReminder("later", new Relay([.. relay.Next.Skip(1)]), TimeSpan.Zero),
            [var next, ..] => Enumerable.Range(0, relay.Copies).Aggregate(
                NoChanges, (changes, _) => changes.Send<Relaying>(next, new Relay([.. relay.Next.Skip(1)]))),
        };
    }
}
