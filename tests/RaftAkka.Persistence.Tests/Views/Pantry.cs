using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace RaftAkka.Persistence.Tests.Views;

internal sealed record JarPrice(int Cents)
{
    public static readonly JarPrice Usual = new(150);
}

internal sealed class Jar
{
    public required string Id { get; init; }

    public required string Code { get; set; }

    public int Count { get; set; }

    public string? ParentId { get; set; }

    public JarPrice? Price { get; init; }

    public DateTime Filled { get; set; }
}

/// <summary>One table of jars. Each nested model adds one feature.</summary>
internal abstract class Pantry(DbContextOptions options, Action<EntityTypeBuilder<Jar>> feature)
    : DbContext(options)
{
    public DbSet<Jar> Jars => Set<Jar>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        feature(modelBuilder.Entity<Jar>().Ignore(jar => jar.Price));

    internal sealed class Plain(DbContextOptions options)
        : Pantry(options, jars => jars.HasIndex(jar => jar.Code));

    internal sealed class Complex(DbContextOptions options)
        : Pantry(options, jars => jars.ComplexProperty(jar => jar.Price));

    internal sealed class Defaulted(DbContextOptions options)
        : Pantry(options, jars => jars.Property(jar => jar.Count).HasDefaultValue(7));

    internal sealed class AlwaysWritten(DbContextOptions options)
        : Pantry(options, jars => jars.Property(jar => jar.Count).HasDefaultValue(7).ValueGeneratedNever());

    internal sealed class Computed(DbContextOptions options)
        : Pantry(options, jars => jars.Property(jar => jar.Count).HasComputedColumnSql("length(Id)"));

    internal sealed class Unique(DbContextOptions options)
        : Pantry(options, jars => jars.HasIndex(jar => jar.Code).IsUnique());

    internal sealed class Keyed(DbContextOptions options)
        : Pantry(options, jars => jars.HasAlternateKey(jar => jar.Code));

    internal sealed class Checked(DbContextOptions options)
        : Pantry(options, jars => jars.ToTable(table => table.HasCheckConstraint("Low", "Count < 2")));

    internal sealed class Linked(DbContextOptions options) : Pantry(options, jars =>
        jars.HasOne<Jar>().WithMany().HasForeignKey(jar => jar.ParentId).OnDelete(DeleteBehavior.Cascade));

    internal sealed class Owning(DbContextOptions options)
        : Pantry(options, jars => jars.OwnsOne(jar => jar.Price));

    internal sealed class OwningJson(DbContextOptions options)
        : Pantry(options, jars => jars.OwnsOne(jar => jar.Price).ToJson());
}
