using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Storage;
using RaftAkka.Typed;

namespace RaftAkka.Compatibility;

/// <summary>What a hosted aggregate stores: a snapshot with its stamp, a key, and headers.</summary>
internal static class Meters
{
    private const string Id = "gas";
    private const string PersistenceId = $"meter-{Id}";
    private const string Key = "first, größer";

    private static readonly Count First = new(Times: 101);
    private static readonly DateTimeOffset Future = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly TypedValueOptions Values =
        new(typeof(Meters).Assembly) { Includes = type => type.DeclaringType == typeof(Meters) };

    public static Scenario Scenario { get; } = new("journal-aggregates", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
        Export = JournalApplication.ExportAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await cluster.SettleAsync();
        await RunAsync(cluster, async application =>
        {
            await application.ClientOf<Meter>().ExecuteAsync(Id, First, Key);

            // The aggregate saves its snapshot in the background.
            using var deadline = new CancellationTokenSource(JournalApplication.WaitMax);
            var journal = JournalConnection.Of(application.System, RaftPersistence.JournalPluginId).Client;
            while (await LastSnapshot.FindAsync(journal, PersistenceId) is null)
                deadline.Token.ThrowIfCancellationRequested();
        });
        await Scenario.SnapshotAsync(cluster);
        await RunAsync(cluster, application => application.ClientOf<Meter>().ExecuteAsync(Id, new Count(2)));
    }

    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        // Read this first, because another build replaces the snapshot once it has loaded the aggregate.
        var snapshot = await LastSnapshot.FindAsync(new JournalClient(cluster.Client), PersistenceId);
        var view = new ClientView
        {
            ["snapshot"] = [$"{snapshot!.SequenceNr}: label {snapshot.Label}, build {snapshot.Build}"],
        };
        await RunAsync(cluster, async application =>
        {
            // A build that computes another fingerprint of the command fails here with KeyReused.
            var meters = application.ClientOf<Meter>();
            await meters.ExecuteAsync(Id, First, Key);
            view["state after a retry"] = [$"{await meters.QueryAsync(Id, new GetReading())}"];
            view["last events"] = await meters.ReadEventsAsync(Id, afterVersion: 100)
                .Select(one => $"{one.Version} = {one.Event} {string.Join(' ', one.Headers)}").ToListAsync();

            var reminder = await RaftReminders.Get(application.System)
                .FindAsync(Recipient.Entity("meter", Id), "check");
            view["reminder"] =
                [$"{reminder!.Message} {string.Join(' ', RawReminder.Of(reminder.Stored).Headers!)}"];
        });
        return view;
    }

    private static async Task RunAsync(LoopbackCluster cluster, Func<AggregateInstance, Task> use)
    {
        await cluster.StopAsync("n1");
        await using (var application = await AggregateInstance.StartAsync(
            cluster.DirectoryOf("n1"), Values, AddMeters))
            await use(application);
        cluster.Start("n1");

        static void AddMeters(IServiceCollection services) =>
            services.AddAggregate<Meter>("meter").AddEventHeaders(_ => new() { ["user"] = "anna" });
    }

    private sealed record Count(int Times) : ICommand;

    private sealed record GetReading : IQuery<int>;

    private sealed record Counted(int Units);

    private sealed record Reading(int Units);

    private sealed class Meter : Aggregate<Reading>
    {
        public Meter()
            : base(new Reading(0))
        {
            Handle<Count>((_, count) => Store(Enumerable.Repeat<object>(new Counted(2), count.Times))
                .ScheduleReminder("check", new Counted(1), Future));
            HandleQuery<GetReading, int>((reading, _) => reading.Units);
            HandleMessage<Counted>((_, counted) => Store(counted));
        }

        protected override Reading Apply(Reading state, object stored) =>
            new(state.Units + ((Counted)stored).Units);
    }
}
