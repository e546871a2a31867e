using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>The catalog as the servers keep it.</summary>
public sealed class CatalogStateTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    private JournalClient Client => _journal.Client;

    [Fact]
    public async Task Only_the_first_adoption_says_which_events_are_older_than_the_catalog()
    {
        _journal.Apply(DirectJournal.WriteOf("old", 0, (1, 1, []), (2, 1, [])));
        Assert.Null(await Client.ReadCatalogAsync(default));

        _journal.Apply(new AdoptCatalog());
        _journal.Apply(DirectJournal.WriteOf("new", 0, (1, 1, [])));
        _journal.Reopen(new AdoptCatalog());

        Assert.Equal((2, 3), ((await ReadAsync()).UnlistedThrough, (await ReadAsync()).LastOffset));
    }

    [Fact]
    public async Task An_imported_catalog_replaces_that_of_the_target_and_its_events_are_unlisted()
    {
        await Client.TryChangeCatalogAsync(0, [Entry("aggregate/basket", 1)], default);
        _journal.Apply(new ImportEvents(After: 0, LastOffset: 7, default));
        var imported = CatalogEntry.Encode([Entry("aggregate/cart", 1)]);
        _journal.Apply(new ChangeCatalog(imported) { Clears = true });
        _journal.Apply(new EndImport(LastOffset: 7));

        Assert.Equal("aggregate/cart", Assert.Single((await ReadAsync()).Under("")).Name);
        Assert.Equal(7, (await ReadAsync()).UnlistedThrough);
    }

    [Fact]
    public async Task Of_two_changes_of_one_revision_only_the_first_is_stored()
    {
        Assert.True(await Client.TryChangeCatalogAsync(0, [Entry("first", 1)], default));
        Assert.False(await Client.TryChangeCatalogAsync(0, [Entry("second", 1)], default));

        Assert.Equal(["first"], (await ReadAsync()).Under("").Select(entry => entry.Name));
    }

    [Fact]
    public async Task A_put_that_keeps_an_existing_entry_changes_nothing()
    {
        await Client.TryChangeCatalogAsync(null, [Entry("a", 1)], default);
        var before = _journal.Dump();

        _journal.Apply(new ChangeCatalog(CatalogEntry.Encode([Entry("a", 2)])) { KeepsExisting = true });

        Assert.Equal(before, _journal.Dump());
    }

    [Fact]
    public async Task A_catalog_beyond_one_command_and_one_page_is_read_at_one_revision()
    {
        var entries = Enumerable.Range(0, 30).Select(at => Entry($"ü/{at}", 100_000)).ToList();
        await Client.TryChangeCatalogAsync(0, entries, default);
        var changeAt = _journal.Queries + 2;
        _journal.BeforeQuery = () =>
        {
            if (_journal.Queries == changeAt)
                _journal.Apply(new ChangeCatalog(CatalogEntry.Encode([Entry("a", 1)])));
        };

        var catalog = await ReadAsync();

        Assert.Equal(
            entries.Select(entry => entry.Name).Append("a").Order(),
            catalog.Under("").Select(entry => entry.Name).Order());
    }

    [Fact]
    public void An_entry_without_a_name_is_no_valid_command() => Assert.Contains(
        "name", _journal.Machine.Validate(new ChangeCatalog(CatalogEntry.Encode([Entry("", 1)])).Encode()));

    public void Dispose() => _journal.Dispose();

    private static CatalogEntry Entry(string name, int bytes) => new(name, new byte[bytes]);

    private async Task<CatalogContent> ReadAsync() => (await Client.ReadCatalogAsync(default))!;
}
