using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol;
using RaftAkka.TestKit;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>A hosted application with an embedded journal, in the time of the test kit.</summary>
[Needs(Need.RealTime)]
public sealed class OverdueReminderTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly Recipient Ignoring = Recipient.Actor("ignoring"), Gone = Recipient.Actor("gone");

    private readonly TempFolder _folder = new();
    private readonly string _name = $"s{Guid.NewGuid():N}";
    private IHost _host = null!;

    private ActorSystem System => _host.Services.GetRequiredService<ActorSystem>();

    private RaftReminders Reminders => RaftReminders.Get(System);

    private JournalTestKit Kit => JournalTestKit.Get(System);

    public async Task InitializeAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLogging().AddHealthChecks();
        builder.Services.AddPatientAkka(_name, akka => akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)
            .WithRaftPersistence(_folder.Path)
            .WithReminders()
            .WithReminders(options => options.AddActor<Recipient>(Gone.Name)));
        _host = builder.Build();
        await _host.StartAsync();
        await Kit.AdvanceAsync(TimeSpan.Zero);
        Reminders.Register(Ignoring.Name, System.ActorOf(Props.Empty));
    }

    public Task DisposeAsync() => _host.StopAsync();

    public void Dispose()
    {
        _host.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_check_names_the_oldest_reminder_until_it_ends()
    {
        await Reminders.ScheduleAsync(Gone, "a\n", 1, Minute);
        await Reminders.ScheduleAsync(Ignoring, "b", 1, 2 * Minute);
        await Kit.AdvanceAsync(2 * Minute);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);

        await Kit.AdvanceAsync(2 * Minute);
        await RequireDegradedAsync("""180 s late: the reminder "a\\n" of gone. No node .* cancel""");

        await Reminders.CancelAsync(Gone, "a\n");
        await RequireDegradedAsync("""120 s late: the reminder "b" of ignoring. .* after attempt 2""");

        await Reminders.CancelAsync(Ignoring, "b");
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);
    }

    [Fact]
    public async Task An_unreadable_reminder_shows_behind_more_reminders_than_a_search_reads()
    {
        var unreadable = new StoredReminder(Ignoring.Name, "old")
        {
            Due = (Kit.Now - (5 * Minute)).UtcTicks,
            Message = [1, 0, 0xFF],
        };
        await Reminders.Store.ChangeAsync(
            ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, unreadable)]), default);
        await Kit.AdvanceAsync(TimeSpan.Zero);

        // Their time is before the end of its back-off.
        foreach (var keys in Enumerable.Range(0, 1100).Chunk(1000))
            await Reminders.ApplyAsync(
                keys.Select(key => ReminderChange.Schedule(Ignoring, $"{key}", 1, TimeSpan.FromSeconds(1))));

        var journal = new JournalClient(RaftPersistence.Get(System).GetClient());
        var searched = await journal.QueryAsync(new FindOldestReminder(default, long.MaxValue), default);
        Assert.Equal("0", Assert.Single(searched).Key);
        await RequireDegradedAsync("""300 s late: the reminder "old" of ignoring""");
    }

    [Fact]
    public async Task The_gauge_has_the_lateness_of_the_oldest_reminder()
    {
        await Reminders.ScheduleAsync(Gone, "a", 1, Kit.Now - (60 * Minute));
        var seconds = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "raft.reminder.overdue") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            if (tags is [{ Key: "akka.system", Value: string name }] && name == _name) seconds = value;
        });
        listener.Start();

        await Within.Eventually("the gauge shows an hour", () =>
        {
            listener.RecordObservableInstruments();
            return seconds == 3600;
        });
    }

    [Theory, InlineData(false, 0), InlineData(true, 1)]
    public async Task Any_node_finds_it_and_repeats_no_refused_query(bool isLimited, int refusals)
    {
        await Reminders.ScheduleAsync(Ignoring, "a", 1, Kit.Now + Minute);
        await Reminders.ScheduleAsync(Ignoring, "b", 1, Kit.Now - Minute);
        await Kit.AdvanceAsync(TimeSpan.Zero);
        var servers = new Refusing(RaftPersistence.Get(System).GetClient(), isLimited);
        var overdue = new OverdueReminders(new(servers), TimeProvider.System, () => [Ignoring.Name]);

        Assert.Equal("b", (await overdue.FindOldestAsync(Kit.Now, Minute, default))?.Key);
        await Reminders.CancelAsync(Ignoring, "b");
        Assert.Null(await overdue.FindOldestAsync(Kit.Now, Minute, default));

        Assert.Equal(refusals, servers.Refusals);
    }

    private async Task<HealthReportEntry> CheckAsync() =>
        (await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())
        .Entries["raft-reminders"];

    private async Task RequireDegradedAsync(string pattern)
    {
        var check = await CheckAsync();
        Assert.Matches(pattern, check.Description);
        Assert.Equal(HealthStatus.Degraded, check.Status);
    }

    /// <summary>Refuses as servers do for a role with <c>keys</c>.</summary>
    private sealed class Refusing(IRaftClient servers, bool isLimited) : IRaftClient
    {
        public int Refusals { get; private set; }

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default)
        {
            if (!isLimited || new JournalPolicy().IsWithin(query.Span, "ign"u8))
                return servers.QueryAsync(query, consistency, timeout, cancellationToken);

            Refusals++;
            throw new NotPermittedException("The role does not cover it.");
        }

        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) => throw new NotSupportedException();
    }
}
