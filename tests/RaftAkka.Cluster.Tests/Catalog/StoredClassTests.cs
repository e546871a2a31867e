using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>A release is refused for a changed class exactly if stored values would change.</summary>
public sealed class StoredClassTests : IDisposable
{
    private const string Plain = "int Net";
    private const string Tax19 = "int Net, int TaxPercent = 19";
    private const string Tax21 = "int Net, int TaxPercent = 21";
    private const string Currency = "int Net, string Currency";

    private readonly DirectJournal _journal = new();
    private readonly List<CompiledClasses> _processes = [];

    [Fact]
    public async Task A_changed_default_of_a_member_that_an_event_lacks_is_refused_and_leaves_nothing()
    {
        (await RunAsync(Plain)).StoreEvent("old");
        (await RunAsync(Tax19)).StoreEvent("new");
        var before = _journal.Dump();

        var conflict = Assert.Single(await Compile(Tax21).StartAsync());

        Assert.Matches("Invoiced.*TaxPercent.*19.*offset 1\\.$", conflict.Text);
        Assert.Equal(before, _journal.Dump());
    }

    [Fact]
    public async Task A_changed_default_of_a_member_that_all_events_have_passes()
    {
        (await RunAsync(Tax19)).StoreEvent("new");

        Assert.Empty(await Compile(Tax21).StartAsync());
    }

    [Fact]
    public async Task A_changed_default_passes_once_the_events_without_the_member_are_erased()
    {
        (await RunAsync(Plain)).StoreEvent("old");
        (await RunAsync(Tax19)).StoreEvent("new");
        _journal.Apply(new EraseId(DirectJournal.Name("old")));

        Assert.Empty(await Compile(Tax21).StartAsync());
    }

    [Fact]
    public async Task A_new_member_without_a_default_is_refused_only_for_a_class_that_is_stored()
    {
        await RunAsync("");
        (await RunAsync(Plain)).StoreEvent("old");

        var conflict = Assert.Single(await Compile(Currency).StartAsync());

        Assert.Matches("Invoiced.*Currency", conflict.Text);
        Assert.Empty(await Compile($"{Currency} = null").StartAsync());
    }

    [Fact]
    public async Task A_rollback_passes_although_its_release_has_never_stored_the_class()
    {
        await RunAsync(Currency);
        (await RunAsync(Plain)).StoreEvent("later");

        Assert.Empty(await Compile(Currency).StartAsync());
    }

    [Fact]
    public async Task An_accepted_change_passes_and_so_does_another_build_with_the_earlier_shape()
    {
        (await RunAsync(Plain)).StoreEvent("old");
        await RunAsync(Tax19);
        var refused = Compile(Tax21);
        var code = Assert.Single(await refused.StartAsync()).Code;

        await _journal.Client.TryChangeCatalogAsync(null, [Conflict.AcceptanceOf(code)], default);

        Assert.Empty(await refused.StartAsync());
        Assert.Empty(await Compile(Tax19, "public class Route;").StartAsync());
        Assert.Single(await Compile("int Net, int TaxPercent = 22").StartAsync());
    }

    [Fact]
    public async Task A_message_counts_while_it_is_pending_or_the_latest_release_sends_it()
    {
        var first = await RunAsync(Plain);
        first.StoreMessage("sent");
        first.CancelMessage("sent");
        Assert.Contains("sends", Assert.Single(await Compile(Currency).StartAsync()).Text);

        first.StoreMessage("pending");
        await RunAsync(Tax19);
        Assert.Contains("pending", Assert.Single(await Compile(Tax21).StartAsync()).Text);

        first.CancelMessage("pending");
        Assert.Empty(await Compile(Tax21).StartAsync());
    }

    [Fact]
    public async Task The_scan_lists_what_was_stored_before_the_catalog()
    {
        Compile(Plain).StoreEvent("old");
        var upgraded = await RunAsync(Tax19);
        Assert.False(ClassScan.IsFinished(await ReadAsync()));

        var scan = new ClassScan(_journal.Client, new ManualClock());
        Assert.True(await scan.TryRunAsync(await ReadAsync(), default));
        Assert.Empty(await upgraded.StartAsync());

        Assert.True(ClassScan.IsFinished(await ReadAsync()));
        Assert.Contains("TaxPercent", Assert.Single(await Compile(Tax21).StartAsync()).Text);
    }

    [Fact]
    public async Task A_second_instance_scans_only_after_the_first_one_has_stood_still()
    {
        Compile(Plain).StoreEvent("old");
        Compile(Plain).StoreMessage("old");
        _journal.Apply(new AdoptCatalog());
        var (clock, start) = (new ManualClock(), await ReadAsync());
        _journal.BeforeQuery = () => throw new IOException("The first instance ends.");
        await Assert.ThrowsAsync<IOException>(
            () => new ClassScan(_journal.Client, clock).TryRunAsync(start, default));
        _journal.BeforeQuery = null;
        var second = new ClassScan(_journal.Client, clock);

        Assert.False(await second.TryRunAsync(start, default));
        Assert.False(await second.TryRunAsync(await ReadAsync(), default));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.True(await second.TryRunAsync(await ReadAsync(), default));

        var catalog = await ReadAsync();
        var stored = Assert.Single(catalog.StoredClasses());
        Assert.Equal(new FirstEvents(After: 0, IsUnlisted: true), catalog.FindEvents(stored));
        Assert.True(catalog.HasMessages(stored));
    }

    [Fact]
    public async Task A_class_that_is_first_stored_just_after_the_adoption_is_listed_too()
    {
        var running = Compile(Plain);
        _journal.Apply(new AdoptCatalog());
        running.StoreEvent("meanwhile");
        await running.StartAsync();

        Assert.Single(await Compile(Currency).StartAsync());
    }

    [Fact]
    public async Task A_restore_keeps_the_catalog_and_the_search_crosses_its_gap()
    {
        var first = await RunAsync(Plain);
        _journal.Machine.Apply(new Protocol.CommittedCommand { LossTime = 1L << 50 });
        first.StoreEvent("old");

        Assert.Single(await Compile(Currency).StartAsync());
    }

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _journal.Dispose();
    }

    private CompiledClasses Compile(string members, string more = "")
    {
        var arguments = members is "" ? ""
            : members.StartsWith(Currency, StringComparison.Ordinal) ? "100, \"EUR\""
            : "100";
        _processes.Add(new CompiledClasses(_journal, $$"""
            #nullable disable
            public sealed record Invoiced({{members}});
            public static class Samples { public static object Sample() => new Invoiced({{arguments}}); }
            {{more}}
            """));
        return _processes[^1];
    }

    private async Task<CompiledClasses> RunAsync(string members)
    {
        var process = Compile(members);
        Assert.Empty(await process.StartAsync());
        return process;
    }

    private async Task<CatalogContent> ReadAsync() => (await _journal.Client.ReadCatalogAsync(default))!;
}
