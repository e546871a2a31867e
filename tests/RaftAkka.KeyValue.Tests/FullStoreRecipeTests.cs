using RaftAkka.Protocol.Entries;

namespace RaftAkka.KeyValue.Tests;

public sealed class FullStoreRecipeTests : RecipeStory
{
    [Fact]
    public Task Locks_and_consumers_work_when_a_queue_has_reached_the_memory_limit() => Tell(async () =>
    {
        var limit = new LeaderCommand(LeaderCommandKind.LimitMemory, 32_000);
        Store.Machine.Apply(new() { Body = limit.Encode(), IsFromLeader = true });
        var queue = Ann.Queue("a");
        var added = Enumerable.Range(0, 200).Count(_ => queue.EnqueueAsync("").IsCompletedSuccessfully);
        Assert.InRange(added, 100, 199);

        await using var hold = await Bob.Lock("b").AcquireAsync();
        await (await queue.TakeAsync()).CompleteAsync();

        Assert.Equal(added - 1, Store.List("a#queue/items/").Entries.Count);
    });
}
