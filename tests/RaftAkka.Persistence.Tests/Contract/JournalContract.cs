using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>What Akka expects of a journal.</summary>
public abstract class JournalContract(Plugin plugin)
{
    private const long All = long.MaxValue;

    private readonly PluginCalls _calls = new(plugin.System);
    private readonly string _id = PluginCalls.NewName();

    [Theory]
    [InlineData(0, All, All, "1:a 2:b 3:c 4:d 5:e of 5"), InlineData(1, All, All, "1:a 2:b 3:c 4:d 5:e of 5")]
    [InlineData(3, All, All, "3:c 4:d 5:e of 5"), InlineData(1, 3, All, "1:a 2:b 3:c of 5")]
    [InlineData(1, All, 3, "1:a 2:b 3:c of 5"), InlineData(2, 3, All, "2:b 3:c of 5")]
    [InlineData(2, 5, 2, "2:b 3:c of 5"), InlineData(2, 2, All, "2:b of 5"), InlineData(2, 4, 1, "2:b of 5")]
    [InlineData(2, 4, 0, "of 5"), InlineData(3, 2, All, "of 5"), InlineData(5, All, All, "5:e of 5")]
    public async Task A_replay_keeps_to_its_inclusive_bounds_and_its_limit(
        long from, long to, long max, string expected)
    {
        await WriteFiveAsync();

        Assert.Equal(expected, $"{await _calls.ReplayAsync(_id, from, to, max)}");
    }

    [Fact]
    public async Task An_id_has_no_events_of_an_id_that_starts_with_it()
    {
        await _calls.WriteAsync($"{_id}/é ✓", 1, "longer");

        Assert.Equal("of 0", $"{await _calls.ReplayAsync(_id)}");
        Assert.Equal("1:longer of 1", $"{await _calls.ReplayAsync($"{_id}/é ✓")}");
    }

    [Fact]
    public async Task A_replayed_event_has_its_id_and_a_time_but_no_tags()
    {
        await _calls.WriteAsync(_id, 1, new Tagged("a", [PluginCalls.NewName()]));

        var stored = Assert.Single((await _calls.ReplayAsync(_id)).Events);

        Assert.Equal((_id, "a"), (stored.PersistenceId, stored.Payload));
        Assert.False(stored.IsDeleted);
        Assert.True(stored.Sender is null || stored.Sender.Equals(plugin.System.DeadLetters));
        Assert.InRange(
            stored.Timestamp, DateTime.UtcNow.AddHours(-1).Ticks, DateTime.UtcNow.AddHours(1).Ticks);
    }

    [SkippableFact]
    public async Task A_replayed_event_names_its_writer()
    {
        plugin.SkipIfIt(Differs.InWriters);
        await _calls.WriteAsync(_id, 1, "a");

        Assert.Equal(_calls.Writer, Assert.Single((await _calls.ReplayAsync(_id)).Events).WriterGuid);
    }

    [Fact]
    public async Task A_long_replay_is_whole_and_in_order()
    {
        var payloads = Enumerable.Range(1, 1500).Select(object (number) => $"{number,500}").ToArray();
        await _calls.WriteAsync(_id, 1, payloads);

        Assert.Equal(payloads, (await _calls.ReplayAsync(_id)).Events.Select(stored => stored.Payload));
    }

    [Theory]
    [InlineData(0, "1:a 2:b 3:c 4:d 5:e of 5"), InlineData(3, "4:d 5:e of 5"), InlineData(5, "of 5")]
    [InlineData(All, "of 5")]
    public async Task A_delete_includes_its_bound_and_keeps_the_highest_number(long to, string expected)
    {
        await WriteFiveAsync();

        await _calls.DeleteAsync(_id, to);

        Assert.Equal(expected, $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_delete_of_everything_spares_later_events_and_a_smaller_one_restores_nothing()
    {
        await WriteFiveAsync();
        await _calls.DeleteAsync(_id, All);

        await _calls.WriteAsync(_id, 6, "f");
        await _calls.DeleteAsync(_id, 2);

        Assert.Equal("6:f of 6", $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_delete_of_an_unknown_id_succeeds_and_is_published()
    {
        var subscriber = new Probe(plugin.System);
        plugin.System.EventStream.Subscribe(subscriber.Ref, typeof(DeleteMessagesTo));

        await _calls.DeleteAsync(_id, 3);

        // The journal may publish the delete of the previous test after its answer.
        DeleteMessagesTo published;
        do published = await subscriber.ExpectAsync<DeleteMessagesTo>();
        while (published.PersistenceId != _id);
        Assert.Equal(3, published.ToSequenceNr);
        Assert.Equal("of 0", $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_rejected_write_stores_nothing_and_uses_up_its_numbers()
    {
        var answers = await _calls.TryWriteAsync(
            _calls.Atomic(_id, 1, "a"), _calls.Atomic(_id, 2, "b", new Unserializable()),
            _calls.Atomic(_id, 4, "d"));

        Assert.Equal([false, true, true, false], answers.Select(answer => answer is WriteMessageRejected));
        Assert.Equal("1:a 4:d of 4", $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_writer_continues_after_its_last_write_was_rejected()
    {
        await _calls.WriteAsync(_id, 1, "a");
        var answers = await _calls.TryWriteAsync(_calls.Atomic(_id, 2, new Unserializable()));

        await _calls.WriteAsync(_id, 3, "c");

        Assert.IsType<WriteMessageRejected>(Assert.Single(answers));
        Assert.Equal("1:a 3:c of 3", $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_second_writer_of_a_number_fails_and_stores_nothing()
    {
        var second = new PluginCalls(plugin.System);
        await _calls.WriteAsync(_id, 1, "first");

        var answers = await second.TryWriteAsync(second.Atomic(_id, 1, "second", "more"));

        Assert.All(answers, answer => Assert.IsType<WriteMessageFailure>(answer));
        Assert.Equal("1:first of 1", $"{await _calls.ReplayAsync(_id)}");
    }

    [Fact]
    public async Task A_recovery_waits_for_the_write_in_flight()
    {
        var writing = _calls.WriteAsync(_id, 1, "a", "b");

        Assert.Equal("1:a 2:b of 2", $"{await _calls.ReplayAsync(_id)}");
        await writing;
    }

    [Fact]
    public async Task An_actor_recovers_from_its_snapshot_and_the_later_events()
    {
        var probe = new Probe(plugin.System);
        await WriteFiveAsync();
        await _calls.SaveAsync(_id, 3, "abc");

        plugin.System.ActorOf(Props.Create(() => new Word(_id))).Tell("f", probe.Ref);

        Assert.Equal("abcdef at 6", await probe.ExpectAsync<string>());
        Assert.Equal("6:f of 6", $"{await _calls.ReplayAsync(_id, from: 6)}");
    }

    private async Task WriteFiveAsync()
    {
        var answers = await _calls.TryWriteAsync(
            _calls.Atomic(_id, 1, "a"), _calls.Atomic(_id, 2, "b"), _calls.Atomic(_id, 3, "c", "d", "e"));
        Assert.Equal(
            [1, 2, 3, 4, 5],
            answers.Select(answer => Assert.IsType<WriteMessageSuccess>(answer).Persistent.SequenceNr));
    }

    private sealed class Word(string id) : UntypedPersistentActor
    {
        private string _text = "";

        public override string PersistenceId => id;

        protected override void OnRecover(object message) =>
            _text += message is SnapshotOffer offer ? offer.Snapshot : message as string;

        protected override void OnCommand(object message) =>
            Persist(message, letter => Sender.Tell($"{_text += letter} at {LastSequenceNr}"));
    }
}
