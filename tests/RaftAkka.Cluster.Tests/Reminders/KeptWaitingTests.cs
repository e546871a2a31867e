using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>A message that waits on purpose is not overdue, for the health check and for the page.</summary>
public sealed class KeptWaitingTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    private static readonly StoredReminder First = new("orders/1", "$from/cart-7/1")
    {
        Token = 1,
        Due = Now.AddHours(-1).UtcTicks,
        Message = [0, 0],
    };

    private static readonly StoredReminder Second = First with { Key = "$from/cart-7/2", Token = 2 };

    private readonly DirectJournal _journal = new() { Now = Now };
    private readonly OverdueReminders _overdue;

    public KeptWaitingTests()
    {
        _overdue = new(_journal.Client, new ManualClock(), () => []);
        _journal.Apply(new AdoptCatalog());
        _journal.Apply(new ChangeReminders(ReminderEdit.Encode(
            [new(ReminderAction.ScheduleKnown, First), new(ReminderAction.ScheduleKnown, Second)])));
    }

    public void Dispose() => _journal.Dispose();

    [Theory]
    [InlineData("pause", "The messages and reminders for 'orders' are paused")]
    [InlineData("pause all", "All messages, reminders and projections are paused")]
    [InlineData("park", "1 message for 'orders' is parked")]
    [InlineData("defer", "")]
    public async Task Neither_it_nor_its_senders_next_message_is_overdue(string action, string title)
    {
        Assert.NotNull(await FindOldestAsync());
        Assert.Equal("2 messages or reminders for 'orders' are overdue", await ReadTitlesAsync());

        var messages = new MessageClient(() => _journal.Client);
        var deferral = new MessageEdit(MessageAction.Defer, First) { Delay = TimeSpan.TicksPerMinute };
        await (action switch
        {
            "pause" => messages.PauseAsync("orders"),
            "pause all" => messages.PauseAsync(),
            "park" => messages.ParkAsync(First.Recipient, First.Key),
            _ => (Task)_journal.Client.ExecuteAsync(
                new ChangeMessages(MessageEdit.Encode([deferral]), Now.UtcTicks), default),
        });

        Assert.Null(await FindOldestAsync());
        Assert.Equal(title, await ReadTitlesAsync());
    }

    private Task<StoredReminder?> FindOldestAsync() =>
        _overdue.FindOldestAsync(Now, TimeSpan.FromMinutes(5), default);

    private async Task<string> ReadTitlesAsync()
    {
        var survey = await new JournalSurveyor(_journal.Client, new ManualClock()).ReadAsync(Now, default);
        return string.Join('|', JournalFindings.Of(survey).Select(finding => finding.Title));
    }
}
