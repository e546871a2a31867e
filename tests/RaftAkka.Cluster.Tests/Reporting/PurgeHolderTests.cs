using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Queries;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>A message that outlives an erase, or follows it, keeps the purge due until it is gone.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class PurgeHolderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_purge_names_the_parked_message_of_an_erased_id(bool isSenderErased)
    {
        await using var shop = new ShopInstances(_folder["shop"], servers: 0);
        await shop.StartAsync(0);
        var journal = RaftPersistence.Get(shop.SystemOf(0));
        var messages = journal.GetMessages();
        await shop.PlaceAsync("1", "ann");
        await Within.Eventually("the receipt has arrived", ListAsync, all => all is []);
        if (isSenderErased)
        {
            shop.Faults.OfMail["2"] = "The mailbox is full.";
            await shop.PlaceAsync("2", "ann");
            await messages.ParkAsync("customer/ann", (await ListAsync())[0].Key);
            await journal.EraseAsync("order-2");
        }
        else
        {
            await journal.EraseAsync("customer-ann");
            await journal.PurgeAsync();
            Assert.False(await IsDueAsync());
            await shop.PlaceAsync("2", "ann");
        }

        await Within.Eventually("a purge is due", IsDueAsync, isDue => isDue);
        var failed = await Assert.ThrowsAsync<PurgeFailedException>(() => journal.PurgeAsync());

        var key = Assert.Single(await ListAsync()).Key;
        Assert.Contains($"messages drop customer/ann '{key}'", failed.Message, StringComparison.Ordinal);
        await messages.DropAsync("customer/ann", key);
        Assert.True(await IsDueAsync());
        await journal.PurgeAsync();
        Assert.False(await IsDueAsync());

        Task<List<MessageInfo>> ListAsync() =>
            AsyncEnumerable.ToListAsync(messages.ListAsync(new() { Class = "customer" })).AsTask();

        async Task<bool> IsDueAsync() =>
            await JournalConnection.Of(shop.SystemOf(0), RaftPersistence.JournalPluginId).Client
                .QueryAsync(new ReadUnpurged(), default) is { Since: > 0 };
    }
}
