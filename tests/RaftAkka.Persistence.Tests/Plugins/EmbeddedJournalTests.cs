using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Dispatch;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.RealTime)]
public sealed class EmbeddedJournalTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task One_line_of_hosting_stores_what_plain_HOCON_then_reads()
    {
        var directory = _folder["a {b} ä, #d"];
        using (var host = Hosted(akka => akka.WithRaftPersistence(directory)))
        {
            await host.StartAsync();
            var application = new DiaryApplication(host.Services.GetRequiredService<ActorSystem>());
            await application.WriteAsync("id", "one", new Diary.Save("state"), "two");
            Assert.Equal("akka", ((ExtendedActorSystem)application.System).Provider.DefaultAddress.Protocol);
            await host.StopAsync();
        }

        Directory.Move(directory, _folder["moved"]);
        await using var plain = Start(At(_folder["moved"]));
        Assert.Equal(["state", "two"], await plain.RecoverAsync("id"));
    }

    [Fact]
    public async Task A_process_with_a_journal_never_polls_its_sockets_busily()
    {
        await using var application = Start(At(_folder["data"]));
        await application.WriteAsync("id", "one");

        Assert.False(SocketThreads.MayPollBusily);
    }

    [Fact]
    public async Task Hosting_adds_adapters_and_health_checks_under_any_identifier()
    {
        using var host = Hosted(akka => akka.WithRaftPersistence(options =>
        {
            (options.DataDirectory, options.Identifier) = (_folder.Path, "diaries");
            options.Journal = journal =>
                journal.AddEventAdapter<Words>("words", [typeof(string)]).WithHealthCheck();
            options.SnapshotStore = snapshots => snapshots.WithHealthCheck();
        }));
        await host.StartAsync();
        var application = new DiaryApplication(host.Services.GetRequiredService<ActorSystem>());
        var queries =
            application.System.ReadJournalFor<RaftReadJournal>("akka.persistence.query.journal.diaries");

        await application.WriteAsync("id", "red apple", "green");

        Assert.Equal(["v1:red", "v1:apple", "v1:green"], await application.RecoverAsync("id"));
        Assert.Equal(
            [(1L, "v1:red", "apple red"), (1L, "v1:apple", "apple red")],
            (await application.AllAsync(queries.CurrentEventsByTag("apple"))).Select(found =>
                (((Sequence)found.Offset).Value, (string)found.Event, string.Join(' ', found.Tags.Order()))));
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal([HealthStatus.Healthy, HealthStatus.Healthy], health.Entries.Values.Select(
            entry => entry.Status));
        await host.StopAsync();
    }

    [Fact]
    public async Task Second_writers_fail_and_stop_no_other_actor()
    {
        await using var application = Start(At(_folder.Path));
        var late = Enumerable.Range(0, 20).Select(_ => application.Open("id")).ToArray();
        foreach (var diary in late) await SendAsync(diary, new Diary.Show());
        var first = application.Open("id");
        await SendAsync(first, "first");

        foreach (var diary in late) Assert.IsType<WriterConflictException>(await SendAsync(diary, "late"));

        Assert.Equal(2L, await SendAsync(first, "again"));
        Assert.Equal(["first", "again"], await application.RecoverAsync("id"));
    }

    [Fact]
    public async Task An_oversize_event_is_rejected_with_the_limit_and_the_actor_continues()
    {
        await using var application = Start(At(_folder.Path));
        var diary = application.Open("id");

        var rejection = Assert.IsType<ArgumentException>(await SendAsync(diary, new byte[2 << 20]));
        await SendAsync(diary, new byte[(2 << 20) - 100]);

        Assert.Contains("2097152 bytes", rejection.Message, StringComparison.Ordinal);
        Assert.Equal((2 << 20) - 100, ((byte[])Assert.Single(await application.RecoverAsync("id"))).Length);
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_snapshot_of_100_MB_survives_a_restart()
    {
        var state = new byte[100_000_000];
        new Random(1).NextBytes(state);
        await using (var first = Start(At(_folder.Path)))
            Assert.IsType<SaveSnapshotSuccess>(await first.WriteAsync("id", new Diary.Save(state)));

        await using var second = Start(At(_folder.Path));

        var recovered = (byte[])Assert.Single(await second.RecoverAsync("id"));
        Assert.True(state.AsSpan().SequenceEqual(recovered));
        Assert.Equal(["id"], await second.AllAsync(second.Queries.CurrentPersistenceIds()));
    }

    [Fact]
    public async Task Deleted_events_and_snapshots_give_their_disk_space_back()
    {
        await using var application = Start(At(_folder.Path));
        var (diary, random) = (application.Open("id"), new Random(1));
        for (var count = 0; count < 9; count++) await SendAsync(diary, Noise(1_000_000));
        await SendAsync(diary, new Diary.Save(Noise(5_000_000)));
        await application.Client.TakeSnapshotAsync("embedded.invalid:1");
        Assert.InRange(TableBytes(), 14_000_000, 20_000_000);

        await SendAsync(diary, new Diary.Save("small"), new Diary.Forget(8));

        // The server would take 20 s to replace the checkpoints that hold the old tables.
        await Within.Eventually(
            "the space is free",
            async () =>
            {
                await SendAsync(diary, "small");
                await application.Client.TakeSnapshotAsync("embedded.invalid:1");
                return TableBytes();
            },
            bytes => bytes < 3_000_000);
        Assert.Equal(9, (await application.AllAsync(application.Queries.CurrentAllEvents()))[0].SequenceNr);

        byte[] Noise(int length)
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            return bytes;
        }

        // Checkpoints share their tables as hard links. The server deletes files meanwhile.
        long TableBytes()
        {
            try
            {
                return new DirectoryInfo(_folder.Path).EnumerateFiles("*.sst", SearchOption.AllDirectories)
                    .DistinctBy(table => table.Name).Sum(table => table.Length);
            }
            catch (IOException)
            {
                return 19_000_000;
            }
        }
    }

    [Fact]
    public async Task A_burst_beyond_the_clients_limit_queues_while_a_stalled_query_reads_no_further()
    {
        await using var application = Start(At(_folder.Path));
        var stalled = application.Queries.AllEvents().RunWith(
            Sink.Queue<EventEnvelope>().WithAttributes(Attributes.CreateInputBuffer(1, 1)),
            application.System.Materializer());
        var journal = Akka.Persistence.Persistence.Instance.Apply(application.System).JournalFor("");
        var answers = await Task.WhenAll(Enumerable.Range(0, 10_000).Select(at => journal.Ask<object>(
            asker =>
                new WriteMessages([new AtomicWrite(new Persistent(new byte[600], 1, $"id{at}"))], asker, 1),
            Patience.Limit, default)));
        Assert.All(answers, answer => Assert.IsType<WriteMessagesSuccessful>(answer));

        // A query that had read ahead would still deliver this event. It has left the servers' memory.
        var victim = Assert.Single(
            await application.AllAsync(application.Queries.CurrentAllEvents(new Sequence(999)).Take(1)));
        await application.WriteAsync(victim.PersistenceId, new Diary.Forget(1));

        var offsets = new List<long>();
        while (offsets.Count < 9_999)
            offsets.Add(
                ((Sequence)(await stalled.PullAsync().WaitAsync(Patience.Limit)).Value.Offset).Value);
        Assert.Equal(Enumerable.Range(1, 10_000).Where(at => at != 1000).Select(at => (long)at), offsets);
    }

    [Fact]
    public async Task A_second_application_on_the_directory_learns_the_reason_with_its_first_recovery()
    {
        await using var first = Start(At(_folder.Path));
        await first.WriteAsync("id", "one");
        await using var second = Start(At(_folder.Path));

        Assert.Contains(_folder.Path, (await RecoveryFailureAsync(second)).Message, StringComparison.Ordinal);
        var plugins = Akka.Persistence.Persistence.Instance.Apply(second.System);
        Assert.Equal(PersistenceHealthStatus.Unhealthy, (await plugins.CheckJournalHealthAsync("")).Status);
        Assert.Throws<InvalidOperationException>(() => RaftPersistence.Get(second.System));
    }

    [Theory]
    [InlineData("", "Set data-directory for an embedded server")]
    [InlineData(
        "data-directory = DATA, client.seeds = [\"127.0.0.1:1\"]", "remove data-directory for a client")]
    [InlineData("data-directory = DATA, join = on", "Set id and members")]
    [InlineData("id = n1, client.seeds = [\"127.0.0.1:1\"]", "id is set, but data-directory is not")]
    [InlineData("data-directory = DATA, tsl.enabled = on", "Did you mean raft.tls?")]
    [InlineData("data-directory = DATA, members = n1", "members")]
    [InlineData("data-directory = DATA, id = n2", "id is set, but members is not")]
    [InlineData("members = [n1]", "members")]
    [InlineData("data-directory { a = b }", "data-directory")]
    [InlineData("config-file = DATA", "does not exist")]
    public async Task A_mistake_in_the_section_fails_a_recovery_with_advice(string section, string advice)
    {
        await using var application = Start(section.Replace("DATA", HoconPath.Quoted(_folder["data"])));

        var failure = Assert.IsType<RaftConfigurationException>(await RecoveryFailureAsync(application));

        Assert.Contains(advice, failure.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    [Fact]
    public async Task The_extension_alone_brings_the_defaults_and_a_file_the_settings()
    {
        await File.WriteAllTextAsync(_folder["journal.conf"], "raft.data-directory = data");
        await using var application = new DiaryApplication(ActorSystem.Create(
            "diaries",
            Patience.Akka + $"""
            akka.loglevel = OFF
            akka.extensions = ["RaftAkka.Persistence.RaftPersistenceProvider, RaftAkka.Persistence"]
            akka.persistence.journal.plugin = "akka.persistence.journal.raft"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.raft"
            akka.persistence.journal.raft.config-file = {HoconPath.Quoted(_folder["journal.conf"])}
            """));

        Assert.Equal(1L, await application.WriteAsync("id", "one"));

        var address = Assert.Single((await application.Client.StatusAsync(Patience.Limit)).Servers).Address;
        await application.Client.BackupAsync(address, _folder["backup"]);
        Assert.True(Directory.Exists(_folder["data"]) && File.Exists(_folder["backup"]));
    }

    public void Dispose() => _folder.Dispose();

    internal static async Task<Exception> RecoveryFailureAsync(DiaryApplication application)
    {
        var failure = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var listener = application.System.ActorOf(Props.Create(() => new Listener(failure)));
        application.System.EventStream.Subscribe(listener, typeof(Exception));
        application.Open("id");
        return await failure.Task.WaitAsync(Patience.Limit);
    }

    private static IHost Hosted(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("diaries", akka => configure(akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).AddHocon(Limits, HoconAddMode.Append)));
        return builder.Build();
    }

    /// <summary>Tags a text with its words, and reads it as one event for each word.</summary>
    internal sealed class Words : IEventAdapter
    {
        public string Manifest(object evt) => "v1";

        public object ToJournal(object evt) => new Tagged(evt, ((string)evt).Split(' '));

        public IEventSequence FromJournal(object evt, string manifest) =>
            EventSequence.Create(((string)evt).Split(' ').Select(word => (object)$"{manifest}:{word}"));
    }

    private sealed class Listener(TaskCompletionSource<Exception> failure) : UntypedActor
    {
        protected override void OnReceive(object message) => failure.TrySetResult((Exception)message);
    }
}
