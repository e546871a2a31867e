using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;

namespace RaftAkka.Compatibility;

/// <summary>An actor system that is a client of a journal. It never repeats a reminder.</summary>
internal sealed class JournalApplication(LoopbackCluster cluster, ActorSystemSetup? setup = null)
    : IAsyncDisposable
{
    public static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    public ActorSystem System { get; } = ActorSystem.Create(
        "shop", (setup ?? ActorSystemSetup.Empty).And(BootstrapSetup.Create().WithConfig(ConfigOf(cluster))));

    public RaftReminders Reminders => RaftReminders.Get(System);

    public RaftProjections Projections => RaftProjections.Get(System);

    public static async Task ExportAsync(LoopbackCluster cluster, string file)
    {
        await using var application = new JournalApplication(cluster);
        await new JournalExport(application.System).ToFileAsync(file);
    }

    public static async Task ImportAsync(LoopbackCluster cluster, string file)
    {
        await using var application = new JournalApplication(cluster);
        await JournalImport.FromFileAsync(application.System, file);
    }

    public IActorRef Start(string id) => System.ActorOf(Props.Create(() => new Account(id)));

    /// <summary>Recovers an <see cref="Account"/>, asks it, and stops it.</summary>
    public async Task<T> AskAsync<T>(string id, object request)
    {
        var account = Start(id);
        var answer = await account.Ask<T>(request, WaitMax);
        await account.GracefulStop(WaitMax);
        return answer;
    }

    /// <returns>The last sequence number.</returns>
    public Task<long> WriteAsync(string id, object[] events, params ReminderChange[] reminders) =>
        AskAsync<long>(id, new Account.Write(events, reminders));

    public async Task EraseAsync(string id)
    {
        if (!await RaftPersistence.Get(System).EraseAsync(id))
            throw new InvalidOperationException($"The journal has no id '{id}' to erase.");
    }

    public async ValueTask DisposeAsync() => await System.Terminate();

    private static Config ConfigOf(LoopbackCluster cluster) => ConfigurationFactory.ParseString($$"""
        akka.loglevel = ERROR
        akka.raft-reminders { min-backoff = 1 h, max-backoff = 2 h }
        akka.persistence {
          journal.plugin = "akka.persistence.journal.raft"
          snapshot-store.plugin = "akka.persistence.snapshot-store.raft"
          journal.raft.cluster-id = "{{cluster.Name}}"
          journal.raft.client.seeds = ["{{cluster.AddressOf(cluster.Servers[0])}}"]
        }
        """).WithFallback(RaftPersistence.DefaultConfiguration());
}
