using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData.Durable;
using Akka.DistributedData.LightningDB;
using RaftAkka.Hocon;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Akka's store for the durable keys of Distributed Data, in a directory that the next start finds again.
/// Akka names it after the port of Akka.Remote, and <c>WithRaftCluster</c> takes a free one each time.
/// </summary>
internal sealed class DurableStore(Config config) : UntypedActor
{
    private const string Section = "akka.cluster.distributed-data.durable";
    private const string ClassKey = $"{Section}.store-actor-class";
    private const string HomeKey = "raft-data-directory";

    private IActorRef _store = ActorRefs.Nobody;

    /// <summary>The settings that put this actor in the place of Akka's; none with another store.</summary>
    public static Config SettingsFor(Config application, string dataDirectory) =>
        application.GetString(ClassKey) is { } type && Type.GetType(type) != typeof(LmdbDurableStore)
            ? Config.Empty
            : HoconTree.FromPaths([
                (ClassKey, HoconTree.FromText($"{typeof(DurableStore).FullName}, RaftAkka.Cluster")),
                ($"{Section}.{HomeKey}", HoconTree.FromText(dataDirectory)),
            ]).ToConfig();

    protected override void PreStart()
    {
        var directory = HoconTree.FromPaths([("lmdb.dir", HoconTree.FromText(ChooseDirectory()))]).ToConfig();
        var store = LmdbDurableStore.Props(directory.WithFallback(config));
        _store = Context.Watch(
            Context.ActorOf(store.WithDispatcher(Context.Props.Dispatcher).WithDeploy(Deploy.Local), "lmdb"));
    }

    protected override void OnReceive(object message)
    {
        if (message is Terminated) Context.Stop(Self);
        else _store.Forward(message);
    }

    // As in the replicator, which stops when its store does.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
        failure is LoadFailedException
            ? Directive.Stop
            : Akka.Actor.SupervisorStrategy.DefaultDecider.Decide(failure));

    private string ChooseDirectory()
    {
        var (system, replicator) = (Context.System, Context.Parent.Path.Name);
        var directory = config.GetString("lmdb.dir") is { Length: > 0 } set
            ? set
            : LmdbDurableStore.DatabaseName;
        if (!directory.EndsWith(LmdbDurableStore.DatabaseName, StringComparison.Ordinal)) return directory;

        // With a fixed port, the data stays where Akka has put it.
        var remoting = system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp");
        return remoting.GetInt("port") == 0 && remoting.GetInt("public-port") == 0
            ? Path.Combine(config.GetString(HomeKey), $"ddata-{replicator}-lmdb")
            : $"{directory}-{system.Name}-{replicator}-{Akka.Cluster.Cluster.Get(system).SelfAddress.Port}";
    }
}
