using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Tests.Groups;
using RaftAkka.Cluster.Tests.Lifetime;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Erasing;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class EraseOnOtherNodesTests
{
    [Fact]
    public async Task An_erase_from_code_returns_when_the_entity_on_another_copy_has_restarted()
    {
        await using var copies = new Copies();
        var owner = await copies.StartAsync(0);
        Assert.Equal(1, await CountingEntity.AddAsync(owner, "a"));
        var eraser = (await copies.StartAsync(1)).Services.GetRequiredService<ActorSystem>();
        await Within.Eventually(
            "it knows both copies", () => Akka.Cluster.Cluster.Get(eraser).State.Members.Count == 2);

        // Without the restart, each of these writes would fail.
        for (var round = 0; round < 10; round++)
        {
            Assert.True(await RaftPersistence.Get(eraser).EraseAsync("a"));
            Assert.Equal(1, await CountingEntity.AddAsync(owner, "a"));
        }
    }
}
