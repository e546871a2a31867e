using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using static RaftAkka.JournalTesting.DirectJournal;
using static RaftAkka.Persistence.Tests.Machine.ReminderStateTests;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The list of the messages from and to one id.</summary>
public sealed class ListMessagesTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private readonly DirectJournal _journal = new();
    private readonly Dictionary<string, long> _highest = [];

    public void Dispose() => _journal.Dispose();

    [Fact]
    public async Task Messages_from_and_to_an_id_come_once_in_the_order_of_their_names()
    {
        Write("ann", [("w/cy", "$from/ann/1"), ("w/ann", "$from/ann/2"), ("w/al", "$from/ann/3")]);
        Write("ann", [("w/ann", "#early"), ("w/ann", "late"), ("w/cy", "$from"), ("w/cy", "$from0")]);
        Write("bob", [("w/ann", "$from/bob/1"), ("w/anna", "$from/bob/2"), ("w/cy", "$from/bob/3")]);

        Assert.Equal(
            ["w/al $from/ann/3", "w/ann $from/ann/2", "w/ann $from/bob/1", "w/cy $from/ann/1"],
            await NamesAsync("ann", "w/ann"));
        Assert.Equal(
            ["w/al $from/ann/3", "w/ann $from/ann/2", "w/cy $from/ann/1"], await NamesAsync("ann", null));
        Assert.Equal(["w/al $from/ann/3"], await NamesAsync("ann", "w/ann", count: 1));
        Assert.Equal(["w/anna $from/bob/2"], await NamesAsync("without-events", "w/anna"));
        Assert.Empty(await NamesAsync("without-events", new string('x', JournalLimits.IdBytesMax)));
    }

    [Fact]
    public async Task A_listed_message_has_all_but_its_payload()
    {
        var stored = new StoredReminder("w/bob", "$from/ann/1") { Token = 7, Due = 9, Message = [1, 0, 65] };
        var send = new ReminderEdit(ReminderAction.ScheduleKnown, stored);
        _journal.Apply(With(WriteOf("ann", 0, (1, 0, [])), send));
        _journal.Apply(Claim("w/", Start));

        var listed = Assert.Single(
            await ListAsync(_journal.Client.ListMessagesAsync(Name("bob"), "w/bob", 9, default)));

        Assert.Equal((7, 9, 1, "ann"), (listed.Token, listed.Due, listed.Attempts, listed.Writer));
        Assert.Empty(listed.Message);
    }

    [Fact]
    public async Task First_claims_are_listed_in_pages_by_the_time_of_their_next_attempt()
    {
        Write("ann", [("w/old", "$from/ann/0"), ("x/other", "$from/ann/0")]);
        ClaimAll("w/", seconds: 0);
        Write("ann", Enumerable.Range(1, 1500).Select(n => ("w/new", $"$from/ann/{n}")));
        ClaimAll("w/", seconds: 10);
        ClaimAll("x/", seconds: 10);
        Write("ann", [("w/unclaimed", "$from/ann/0")]);

        var query = new ListClaimedOnce(Name("w/"), Since: 0, Before: Start.AddDays(1).UtcTicks);
        var first = await _journal.Client.QueryAsync(query, default);
        var second = await _journal.Client.QueryAsync(query with { From = first.Next }, default);
        var later =
            await _journal.Client.QueryAsync(query with { Since = Start.AddSeconds(12).UtcTicks }, default);

        Assert.Equal(1500, first.Messages.Concat(second.Messages).DistinctBy(one => one.Key).Count());
        Assert.All([.. first.Messages, .. second.Messages], one => Assert.Equal("w/new", one.Recipient));
        Assert.Empty(second.Next);
        Assert.Empty(later.Messages);

        void ClaimAll(string queue, int seconds)
        {
            _journal.Now = Start.AddSeconds(seconds);
            var second = TimeSpan.TicksPerSecond;
            for (var claims = 0; claims < 2; claims++)
                _journal.Apply(
                    new ClaimReminders(Name(queue), _journal.Now.UtcTicks, 1000, second, 9 * second));
        }
    }

    [Fact]
    public async Task The_messages_of_a_sender_whose_erase_has_begun_are_gone()
    {
        Write("bob", Enumerable.Range(0, 2500).Select(n => ("w/ann", $"$from/bob/{n}")));
        Write("cy", [("w/ann", "$from/cy/1")]);

        _journal.Apply(new EraseId(Name("bob")));

        Assert.Equal(["w/ann $from/cy/1"], await NamesAsync("ann", "w/ann"));
    }

    [Fact]
    public async Task The_other_reminders_of_one_recipient_take_no_second_page()
    {
        var many = Enumerable.Range(0, 2 * MessageReads.NamesMax).ToList();
        Write("ann", many.SelectMany(n => new[] { ("w/ann", $"#{n}"), ("w/ann", $"r{n}") }));
        Write("ann", [("w/ann", "$from/ann/1"), ("w/bob", "$from/ann/2")]);

        Assert.Equal(["w/ann $from/ann/1", "w/bob $from/ann/2"], await NamesAsync("ann", "w/ann"));
        Assert.Equal(1, _journal.Queries);
    }

    [Fact]
    public async Task The_other_reminders_of_many_recipients_are_passed_page_by_page()
    {
        Write("ann", Enumerable.Range(0, 2 * MessageReads.NamesMax).Select(n => ($"w/{n}", "expiry")));
        Write("ann", [("w/bob", "$from/ann/1")]);

        Assert.Equal(["w/bob $from/ann/1"], await NamesAsync("ann", "w/ann"));
        Assert.Equal(3, _journal.Queries);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task The_pages_of_a_random_state_add_up_to_the_filtered_list_of_all_reminders(int seed)
    {
        var random = new Random(seed);
        string[] recipients = ["w/a", "w/ab", "w/aä", "w/b", "w", "x/a"], starts = ["#", "$from/", "$g", "ü"];
        foreach (var writer in new[] { "a", "b" })
            Write(writer, Enumerable.Range(0, 5000).Select(_ => (
                recipients[random.Next(recipients.Length)],
                $"{starts[random.Next(starts.Length)]}{random.Next(2000)}")));

        var all = await ListAsync(_journal.Client.ListRemindersAsync([], long.MaxValue, default));

        Assert.Equal(
            all.Where(one => MessageKeys.IsMessage(one.Key) && (one.Writer == "a" || one.Recipient == "w/a"))
                .Select(one => $"{one.Recipient} {one.Key}"),
            await NamesAsync("a", "w/a"));
    }

    [Fact]
    public void A_limited_role_gets_no_list_because_it_names_the_recipients_of_others()
    {
        var query = new ListMessages(Name("ann"), Name("ann"), CountMax: 1);
        Assert.False(new JournalPolicy().IsWithin(query.Encode(), "ann"u8));
    }

    private void Write(string id, IEnumerable<(string Recipient, string Key)> reminders)
    {
        foreach (var some in reminders.Chunk(JournalLimits.ReminderEditsMax))
        {
            var known = _highest.GetValueOrDefault(id);
            var write = WriteOf(id, known, (_highest[id] = known + 1, 0, []));
            Assert.IsType<Done>(
                _journal.Apply(With(write, [.. some.Select(one => Due(one.Recipient, one.Key, Start))])));
        }
    }

    private async Task<List<string>> NamesAsync(string id, string? recipient, long count = long.MaxValue) =>
        (await ListAsync(_journal.Client.ListMessagesAsync(Name(id), recipient, count, default)))
            .ConvertAll(one => $"{one.Recipient} {one.Key}");
}
