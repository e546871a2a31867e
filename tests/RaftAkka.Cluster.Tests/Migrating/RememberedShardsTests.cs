using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Migrating;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class RememberedShardsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Entities_that_Akkas_default_mode_has_remembered_start_in_that_mode_and_in_ours()
    {
        await using (var old = await StartAsync(StateStoreMode.Persistence, []))
            foreach (var id in (string[])["ann", "bob"]) await old.Actor<Entity>().Ask(id, Patience.Limit);

        foreach (var mode in (StateStoreMode?[])[StateStoreMode.Persistence, null, null])
        {
            ConcurrentBag<string> started = [];
            await using var node = await StartAsync(mode, started);
            await Within.Eventually($"both run in the mode '{mode}'", () => started.Distinct().Count() == 2);
        }
    }

    private Task<HostedNode> StartAsync(StateStoreMode? mode, ConcurrentBag<string> started) =>
        HostedNode.StartAsync(akka => akka.WithRaftCluster(_folder.Path).WithShardRegion<Entity>(
            "entities", id => Props.Create(() => new Entity(id, started)),
            HashCodeMessageExtractor.Create(4, message => message as string),
            new ShardOptions { RememberEntities = true, StateStoreMode = mode }));

    private sealed class Entity(string id, ConcurrentBag<string> started) : UntypedActor
    {
        protected override void PreStart() => started.Add(id);

        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
