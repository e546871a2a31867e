using System.Text;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

internal sealed record Kept(EventHeaders Headers);

public sealed class HeaderTests : CartTest
{
    public HeaderTests()
    {
        Start<SignedCart>();
        Caller = NewCaller<SignedCart>();
    }

    private bool AreInUse => End(Journal.Client.QueryAsync(new ReadUseOfHeaders(), default));

    [Fact]
    public void Headers_pass_through_messages_and_reminders_to_their_events()
    {
        Headers = () => new() { ["user"] = "ann", ["größe"] = "" };
        Execute(new Sign(["bob", "later", "cy"]));
        var sent = Headers()!;

        As("somebody else");
        for (var step = 0; step < 3; step++) Notify(Pending());

        Assert.Equal(["ann at 0", "ann at 1"], ItemsOf("bob"));
        Assert.Equal(
            [sent, sent, sent, sent], [.. HeadersOf("ann"), .. HeadersOf("bob"), .. HeadersOf("cy")]);
        Assert.Equal("nobody at 1", End(Ask(new Sign([]))));
    }

    [Fact]
    public void The_commands_of_one_write_keep_their_own_headers()
    {
        string?[] users = [null, "ann", "bob", null];

        End(Task.WhenAll(users.Select(user =>
        {
            As(user);
            return Send(new AddEvents(["a", "b"]));
        })));

        Assert.Equal([4], Link.Writes);
        Assert.Equal(users.SelectMany(user => new[] { user, user }), UsersOf("ann"));
        Assert.True(AreInUse);
    }

    [Fact]
    public void A_retry_with_other_headers_gets_the_stored_answer_and_changes_none()
    {
        As("first");
        Link.LosesNextReply = true;
        var first = Send(new Add("tea"), "key");
        Headers = () => new() { ["user"] = "first", ["request"] = "joined" };
        var joined = Send(new Add("tea"), "key");
        Pass(seconds: 1);
        As(null);

        Assert.Equal([1, 1, 1], [End(first), End(joined), End(Send(new Add("tea"), "key"))]);
        Assert.Equal(["first"], UsersOf("ann"));
    }

    [Fact]
    public void A_call_asks_for_its_headers_once_and_a_query_never()
    {
        var (calls, attempts) = (0, 0);
        Headers = () => new() { ["user"] = $"{++calls}" };
        OnTheWay = request => ++attempts == 1 ? null : request;

        var added = Send(new Add("tea"));
        Pass(seconds: 2);

        Assert.Equal((1, 1), (End(added), ItemsOf().Count));
        Assert.Equal((1, 3), (calls, attempts));
        Assert.Equal(["1"], UsersOf("ann"));
    }

    [Fact]
    public void Empty_headers_and_a_refusal_leave_the_journal_as_older_releases_know_it()
    {
        As(null);
        Execute(new Sign(["bob"]));
        AddEach("tea");
        As("ann");
        Fails(Send(new Add("tea")), Refused);

        Assert.All(Link.Requests, request => Assert.InRange(request.Encode()[1], 1, 6));
        Assert.DoesNotMatch(Convert.ToHexString("headers"u8), Convert.ToHexString(Pending()[0].Message));
        Assert.False(AreInUse);
    }

    [Fact]
    public void A_message_alone_is_a_use_of_headers_and_a_restore_takes_that_back()
    {
        var restore = Journal.Backup();
        As("ann");

        Execute(new Give("bob", "tea"));
        Assert.True(AreInUse);

        restore();
        Assert.False(AreInUse);
    }

    [Fact]
    public void An_older_server_refuses_the_first_headers()
    {
        Journal.LevelOfMembers = 5;
        AddEach("tea");
        As("ann");

        Fails(Send(new Add("jam")), Faulted, "A member is older.");

        Assert.Equal(["tea"], ItemsOf());
    }

    [Fact]
    public void Names_and_values_may_have_1024_bytes()
    {
        As(new string('ä', 510));
        AddEach("fits");
        As(new string('ä', 510) + "a");
        Fails(Send(new Add("long")), Invalid, "1025 bytes in UTF-8; the limit is 1024");
        As("\ud800");
        Fails(Send(new Add("broken")), Invalid, "no valid Unicode");
        Headers = () => throw new IOException("No session.");
        var thrown = Fails(Send(new Add("thrown")), Faulted, "AddEventHeaders has thrown IOException.");
        Assert.Equal("No session.", thrown.InnerException?.Message);

        Assert.Equal(["fits"], ItemsOf());
    }

    [Fact]
    public void A_message_that_only_fits_without_its_headers_fails_its_own_decision()
    {
        Execute(new Mail(65_000));
        As(new string('a', 1000));

        var failure = Assert.Throws<AggregateCallException>(() => Execute(new Mail(65_000)));

        Assert.Equal(Faulted, failure.Failure);
        Assert.Contains("bytes with its headers", failure.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("ann", "bob"), InlineData("ann", null), InlineData(null, "bob")]
    public async Task A_decision_sets_or_clears_the_headers_of_all_it_causes(string? caller, string? user)
    {
        As(caller);
        Execute(new Offer(user));
        Notify(Pending());

        Assert.Equal([user, user, user], UsersOf("ann").Concat(UsersOf("bob")));
        Assert.Equal(user is not null, AreInUse);

        var test = new AggregateTest<Contents>(() => new SignedCart()) { Headers = Headers()! };
        await test.ExecuteAsync(new Offer(user));
        Assert.Equal(user, test.StoredHeaders["user"]);
        await test.FireReminderAsync("later");
        Assert.Equal(ItemsOf(), test.State.Items);
    }

    [Fact]
    public void The_headers_of_a_decision_have_the_limit_of_a_commands()
    {
        var failure = Assert.Throws<AggregateCallException>(() => Execute(new Offer(new string('a', 1021))));

        Assert.Contains("1025 bytes in UTF-8; the limit is 1024", failure.Message, StringComparison.Ordinal);
        Assert.Empty(ItemsOf());
    }

    [Fact]
    public async Task Only_the_handler_of_a_message_has_a_sender()
    {
        Execute(new Trace(0), id: "cart-ä/%2F 1");
        Notify(Pending());
        Notify(Pending());

        Assert.Equal(["nobody"], ItemsOf("cart-ä/%2F 1"));
        Assert.Equal(["cart-ä/%2F 1", "nobody"], ItemsOf("bob"));

        var test = new AggregateTest<Contents>(() => new SignedCart());
        await test.DeliverAsync(new Trace(1), senderId: "ann");
        await test.FireReminderAsync("later");
        Assert.Equal(["ann", "nobody"], test.State.Items);
    }

    [Fact]
    public void A_decision_with_over_32_MiB_of_headers_names_them_and_the_way_out()
    {
        As(new string('a', 1020));

        Fails(Send(new Spill(Events: 33_000)), Faulted, "32 MiB. Split the decision, or shorten them");
    }

    [Fact]
    public async Task A_unit_test_refuses_that_decision_too()
    {
        var test = new AggregateTest<Contents>(() => new Cart())
        {
            Headers = new() { ["user"] = new string('a', 1020) },
        };

        var failure =
            await Assert.ThrowsAsync<ArgumentException>(() => test.ExecuteAsync(new Spill(Events: 33_000)));

        Assert.Contains("32 MiB", failure.Message);
    }

    [Fact]
    public void A_decision_that_needs_the_new_write_shares_it_with_no_other()
    {
        As(new string('a', 1020));

        End(Task.WhenAll(((int[])[1, 3000, 1]).Select(count => Send(new Spill(Events: count)))));

        Assert.Equal([1, 1, 1], Link.Writes);
        Assert.Equal(3002, HistoryOf().Count);
    }

    [Theory, InlineData(3000, 0), InlineData(1, 1000)]
    public void Headers_do_not_make_the_decision_of_a_message_too_large(int events, int messages)
    {
        var user = new string('a', 1020);
        As(user);
        Execute(new Flood(events, messages));

        Notify(Pending());

        Assert.Equal(Enumerable.Repeat(user, events), UsersOf("bob"));
        Assert.All(Pending(), message => Assert.Equal(user, RawReminder.Of(message).Headers?["user"]));
        Assert.Equal(messages > 0, Pending() is not []);
    }

    [Fact]
    public void Before_the_upgrade_ends_only_a_decision_that_needs_the_new_write_waits()
    {
        Journal.LevelOfMembers = 6;
        As(new string('a', 1020));
        Execute(new Flood(Events: 1500));
        Execute(new Flood(Events: 3000));

        Notify(Pending());
        Notify(Pending());
        Assert.Equal(1500, HistoryOf("bob").Count);

        Journal.LevelOfMembers = 7;
        Notify(Pending());
        Assert.Equal(4500, HistoryOf("bob").Count);
    }

    [Fact]
    public void A_message_to_an_entity_has_no_headers_and_is_no_use_of_them()
    {
        var queue = new StoredReminder("nobody/x", "k") { Message = [4, 0] };
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, queue)])));
        As("ann");

        Execute(new Tidy());
        Assert.False(AreInUse);
        End(Send(new Err(Mistake.SendsToNobody)));

        Assert.Equal([null, null, null], Pending().Select(message => RawReminder.Of(message).Headers));
        Assert.Equal(["ann"], UsersOf("ann"));
    }

    [Fact]
    public void An_erase_removes_the_headers_of_its_id_and_leaves_their_copies()
    {
        As("ann");
        Execute(new Sign(["bob"]));
        Notify(Pending());
        Execute(new Sign(["later"]));
        Assert.Equal(4, CountStored("user\u0003ann"u8));

        Journal.Apply(new EraseId(Ann));

        Assert.Equal(1, CountStored("user\u0003ann"u8));
        Assert.Equal(["ann"], UsersOf("bob"));
    }

    [Fact]
    public void The_upcaster_gets_a_message_without_its_headers()
    {
        var stored = MessageHeaders.Join(HeaderCodec.Encode(new() { ["user"] = "ann" }), [99, 1, 0x47, 7]);
        using var instance = new VirtualInstance(_ => false, mend: old => old.Manifest);

        Assert.Equal("G", StoredMessage.Read(stored, "cart-ann", instance.Payloads));
    }

    [Fact]
    public void An_application_can_keep_headers_in_its_own_typed_values()
    {
        var kept = new Kept(new() { ["user"] = "ann" });
        using var stored = new Packer();

        var payload = Instance.Payloads.Write(stored, kept);

        Assert.Contains(
            """{"Headers":{"_all":{"$comparer":"Ordinal","$items":[{"key":"user","value":"ann"}]}}}""",
            Encoding.UTF8.GetString(payload), StringComparison.Ordinal);
        var manifest = default(RepeatedText);
        Assert.Equal(kept, Instance.Payloads.Read(new Unpacker(stored.Raw(payload).Written), ref manifest));
    }

    private void As(string? user) => Headers = () => new() { ["user"] = user };

    private IEnumerable<EventHeaders> HeadersOf(string id) => HistoryOf(id).Select(one => one.Headers);

    private IEnumerable<string?> UsersOf(string id) => HeadersOf(id).Select(headers => headers["user"]);

    private int CountStored(ReadOnlySpan<byte> bytes)
    {
        using var view = Journal.OpenView();
        using var all = view.Scan([], []);
        var count = 0;
        while (all.MoveNext()) count += all.Value.Count(bytes);
        return count;
    }
}
