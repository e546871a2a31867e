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

    [Fact]
    public Task A_failed_save_ends_the_batch_although_the_handler_catches_it() =>
        Assert.ThrowsAsync<DbUpdateException>(() => RunAsync("join eve e", "join bob a", "try save"));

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

    private void Handle(string[] words)
    {
        var (id, value) = (words[1], words[^1]);
        if (words[0] == "join") _rows.Add(new Player { Id = id, Mail = value, Name = id });
        else if (words[0] == "enter") _rows.Add(new Player { Id = id, Mail = value, Name = null! });
        else if (words[0] == "overwrite") _rows.Update(new Player { Id = id, Mail = value, Name = id });
        else if (words[0] == "close") _rows.Remove(new Branch(id));
        else if (words[0] != "try") Change(words[0], _rows.Find<Player>(id)!, value);
        else if (Record.Exception(() => _rows.SaveChanges()) is not null) _rows.ChangeTracker.Clear();
    }

    private void Change(string verb, Player player, string value)
    {
        if (verb == "mail") player.Mail = value;
        else if (verb == "name") player.Name = value;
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
