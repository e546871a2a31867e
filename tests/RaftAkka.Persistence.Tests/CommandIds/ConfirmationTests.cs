using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.Protocol;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>An actor learns whether it is up to date.</summary>
public sealed class ConfirmationTests : IDisposable
{
    private readonly RecoverableJournal _journal = new();

    [Fact]
    public async Task An_actor_is_current_after_all_that_it_does_itself_until_another_writes()
    {
        var actor = await RecoverAsync();
        Assert.True(await actor.IsCurrentAsync());

        await actor.PersistAsync("stored");
        Assert.NotNull(await actor.RunAsync(commandId: ""));
        await actor.DeleteAsync(1);
        Assert.True(await actor.IsCurrentAsync());

        // This event has the number that the actor's rejected one has used up.
        await WriteAsync();
        Assert.False(await actor.IsCurrentAsync());
    }

    [Fact]
    public async Task An_erase_outdates_an_actor_with_events_although_their_numbers_return()
    {
        var (empty, actor) = (await RecoverAsync(), await WriteAsync());

        await _journal.Client.EraseAsync(Name("a"), default);
        Assert.False(await actor.IsCurrentAsync());
        Assert.True(await empty.IsCurrentAsync());

        var successor = await WriteAsync();
        Assert.False(await actor.IsCurrentAsync());
        Assert.True(await successor.IsCurrentAsync());
    }

    [Fact]
    public async Task A_restore_outdates_only_an_actor_whose_events_it_has_lost()
    {
        var (spared, actor) = (await WriteAsync("spared"), await WriteAsync());
        var backup = _journal.Backup();
        await actor.PersistAsync("lost");

        Restore(backup);
        Assert.False(await actor.IsCurrentAsync());
        Assert.True(await spared.IsCurrentAsync());

        var successor = await WriteAsync();
        Assert.False(await actor.IsCurrentAsync());
        Assert.True(await successor.IsCurrentAsync());
    }

    [Fact]
    public async Task One_query_and_no_command_finds_the_ids_that_a_restore_has_kept()
    {
        var ids = Enumerable.Range(0, JournalLimits.CommandIdsMax).Select(id => $"{id,128}").ToArray();
        var actor = await RecoverAsync();
        await actor.RunAsync(ids[7]);
        await (await RecoverAsync("other")).RunAsync(ids[8]);
        var backup = _journal.Backup();
        await actor.RunAsync(ids[9]);
        Restore(backup);
        var successor = await RecoverAsync();
        var (queries, commands) = (_journal.Server.Queries, _journal.Backup().Length);

        var confirmation = await successor.ConfirmAsync(ids);

        Assert.Equal(ids[7], Assert.Single(confirmation.StoredIds));
        Assert.Equal((queries + 1, commands), (_journal.Server.Queries, _journal.Backup().Length));
    }

    [Fact]
    public async Task An_outage_confirms_nothing()
    {
        var actor = await WriteAsync();
        _journal.Server.BeforeQuery = () => throw new QueryFailedException("No server answered.");

        await Assert.ThrowsAsync<QueryFailedException>(actor.IsCurrentAsync);
    }

    public void Dispose() => _journal.Dispose();

    private void Restore(CommittedCommand[] backup) => _journal.Restore(backup, clock: 1L << 51);

    private Task<Writer> RecoverAsync(string id = "a") => Writer.RecoverAsync(_journal.Client, id);

    private async Task<Writer> WriteAsync(string id = "a")
    {
        var writer = await RecoverAsync(id);
        Assert.Null(await writer.PersistAsync("event"));
        return writer;
    }
}
