using System.Globalization;
using Akka.Persistence.Query;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Following;
using RaftAkka.Views.Models;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>No batch hides a violation that its events meet one at a time.</summary>
public sealed class BatchCallTests : IDisposable
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Club _rows;

    public BatchCallTests()
    {
        _connection.Open();
        _rows = new Club(new DbContextOptionsBuilder().UseSqlite(_connection).Options);
        _rows.Database.EnsureCreated();
        _rows.Add(new Branch("north"));
        _rows.Add(new Player { Id = "ann", Mail = "a", Name = "Ann", BranchId = "north" });
        _rows.SaveChanges();
        _rows.ChangeTracker.Clear();
        _rows.Database.BeginTransaction();
    }

    [Theory]
    [InlineData("join bob a", "mail ann b"), InlineData("join bob a", "mail bob b")]
    [InlineData("join bob a", "leave ann"), InlineData("join bob a", "leave bob")]
    [InlineData("join bob a", "overwrite ann b"), InlineData("join bob a", "close north")]
    [InlineData("join bob a", "retire ann"), InlineData("pay ann -5", "pay ann 5")]
    [InlineData("enter bob b", "name bob Bob")]
    public async Task A_violation_that_a_later_event_mends_ends_the_batch(string violates, string mends)
    {
        await Assert.ThrowsAsync<BatchOrderException>(() => RunAsync(violates, mends));

        _rows.ChangeTracker.Clear();
        Handle(violates.Split(' '));
        Assert.Throws<DbUpdateException>(() => _rows.SaveChanges());
    }

    [Fact]
    public async Task New_values_and_changes_of_other_columns_keep_their_batch()
    {
        await RunAsync("join bob b", "name ann Anna", "join eve e", "name bob Bobby");

        var names = _rows.Set<Player>().OrderBy(one => one.Id).Select(one => one.Name);
        Assert.Equal(["Anna", "Bobby", "eve"], names);
        Assert.True(_rows.Database.AutoSavepointsEnabled);
    }

    // One at a time, the handler drops the event that fails. Their sum may be saved without an error.
    [Theory]
    [InlineData("wipe ann", "name ann Anna"), InlineData("join eve e", "join bob a")]
    public async Task A_handler_that_catches_its_failed_saves_writes_the_same_rows_from_any_batch(
        params string[] events)
    {
        _rows.Database.CurrentTransaction!.CreateSavepoint("start");
        OneAtATime(events);
        var expected = RollBack();

        if (await Record.ExceptionAsync(() => RunAsync([.. events, "try save"])) is BatchOrderException)
        {
            RollBack();
            OneAtATime(events);
        }

        Assert.Equal(expected, RollBack());
    }

    [Fact]
    public async Task A_save_without_changes_keeps_its_batch()
    {
        await RunAsync("try save", "name ann Anna");

        Assert.Equal("Anna", _rows.Set<Player>().Select(one => one.Name).Single());
    }

    [Theory]
    [InlineData("it removes a Branch, and adds one", "close north", "open north")]
    [InlineData("it removes a Branch, and adds one", "open west", "sign bob west", "close west", "open west")]
    [InlineData("a Player refers to a Branch before", "sign bob west", "open west")]
    public async Task The_reason_names_what_has_happened_to_a_parent(string reason, params string[] events)
    {
        var error = await Assert.ThrowsAsync<BatchOrderException>(() => RunAsync(events));

        Assert.StartsWith(reason, error.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _rows.Dispose();
        _connection.Dispose();
    }

    private Task RunAsync(params string[] events) =>
        new BatchCall(_rows, new ViewModel(_rows).LayoutWith([])).RunAsync(
            [.. events.Select(text => new EventEnvelope(Offset.NoOffset(), "a", 1, text, 0, []))],
            envelopes =>
            {
                foreach (var envelope in envelopes) Handle(((string)envelope.Event).Split(' '));
                return Task.CompletedTask;
            },
            CancellationToken.None);

    private void OneAtATime(string[] events)
    {
        foreach (var text in events)
        {
            Handle(text.Split(' '));
            Handle(["try", "save"]);
            _rows.ChangeTracker.Clear();
        }
    }

    // Returns the rows before that.
    private string[] RollBack()
    {
        var players = _rows.Set<Player>().OrderBy(one => one.Id);
        string[] rows = [.. players.Select(one => one.Name + " " + one.Wipes)];
        _rows.ChangeTracker.Clear();
        _rows.Database.CurrentTransaction!.RollbackToSavepoint("start");
        return rows;
    }

    private void Handle(string[] words)
    {
        var (id, value) = (words[1], words[^1]);
        if (words[0] == "join") _rows.Add(new Player { Id = id, Mail = value, Name = id });
        else if (words[0] == "enter") _rows.Add(new Player { Id = id, Mail = value, Name = null! });
        else if (words[0] == "overwrite") _rows.Update(new Player { Id = id, Mail = value, Name = id });
        else if (words[0] == "sign")
            _rows.Add(new Player { Id = id, Mail = id, Name = id, BranchId = value });
        else if (words[0] == "open") _rows.Add(new Branch(id));
        else if (words[0] == "close") _rows.Remove(_rows.Find<Branch>(id)!);
        else if (words[0] != "try") Change(words[0], _rows.Find<Player>(id)!, value);
        else if (Record.Exception(() => _rows.SaveChanges()) is not null) _rows.ChangeTracker.Clear();
    }

    private void Change(string verb, Player player, string value)
    {
        if (verb == "mail") player.Mail = value;
        else if (verb == "name") player.Name = value;
        else if (verb == "wipe") (player.Name, player.Wipes) = (null!, player.Wipes + 1);
        else if (verb == "retire") player.IsRetired = true;
        else if (verb == "pay") player.Purse.Coins += int.Parse(value, CultureInfo.InvariantCulture);
        else _rows.Remove(player);
    }

    internal sealed record Branch(string Id);

    internal sealed class Purse
    {
        public int Coins { get; set; }
    }

    internal sealed class Player
    {
        public required string Id { get; init; }

        public required string Mail { get; set; }

        public required string Name { get; set; }

        public int Wipes { get; set; }

        public bool IsRetired { get; set; }

        public string? BranchId { get; init; }

        public Purse Purse { get; init; } = new();
    }

    private sealed class Club(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var player = modelBuilder.Entity<Player>();
            player.ComplexProperty(one => one.Purse);
            player.HasOne<Branch>().WithMany().OnDelete(DeleteBehavior.Cascade);
            player.HasIndex(one => one.Mail).IsUnique().HasFilter("NOT isretired");
            player.ToTable(table => table.HasCheckConstraint("Solvent", "Purse_Coins >= 0"));
        }
    }
}
