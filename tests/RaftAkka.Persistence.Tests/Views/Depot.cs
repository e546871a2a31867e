using System.Text.Json;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using RaftAkka.JournalTesting;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A context whose model is a <see cref="Release"/>, which flows into a starting view.</summary>
internal sealed class Depot(DbContextOptions<Depot> options) : DbContext(options)
{
    public static readonly AsyncLocal<Action<ModelBuilder>> Release = new();

    private readonly Action<ModelBuilder> _release = Release.Value!;

    internal enum Stage { Packed, Sent }

    /// <summary>Each changes the rows that <see cref="Packer"/> writes. Most change no table.</summary>
    public static Dictionary<string, Action<ModelBuilder>> RowFeatures { get; } = new()
    {
        ["name of an owned object"] = model =>
            LabelOf(model).OwnsOne(label => label.To).HasJsonPropertyName("x"),
        ["name within JSON"] = model =>
            LabelOf(model).Property(label => label.Stage).HasJsonPropertyName("s"),
        ["enum within JSON"] = model => LabelOf(model).Property(label => label.Stage).HasConversion<string>(),
        ["name of a complex object"] = model => model.Entity<Scan>().ComplexProperty(scan => scan.Route)
            .ComplexProperty(route => route.From).HasJsonPropertyName("origin"),
        ["elements"] = model =>
            Of(model).PrimitiveCollection(parcel => parcel.Stages).ElementType().HasConversion<string>(),
        ["captured value"] = model => Scale(model, -2.5),
        ["options of a serializer"] = model => Serialize(model, new(JsonSerializerDefaults.Web)),
        ["comparer"] = model => Of(model).Property(parcel => parcel.Note).Metadata
            .SetValueComparer(new ValueComparer<string>((_, _) => true, _ => 0)),
        ["query filter"] = model => Of(model).HasQueryFilter("heavy", parcel => parcel.Weight > 2.5),
        ["discriminator"] = model => model.Entity<Letter>().HasDiscriminator().HasValue("mail"),
        ["ignored updates"] = model => Of(model).Property(parcel => parcel.Neighbours).Metadata
            .SetAfterSaveBehavior(PropertySaveBehavior.Ignore),
        ["delete rule"] = model => model.Entity<Scan>().HasOne<Parcel>().WithMany()
            .HasForeignKey(scan => scan.ParcelId).OnDelete(DeleteBehavior.ClientCascade),
        ["sentinel"] = model => Of(model).Property(parcel => parcel.Floor).HasSentinel(-1),
        ["collation"] = model => Of(model).Property(parcel => parcel.Note).UseCollation("NOCASE"),
        ["seed data"] = model => model.Entity<Sum>().HasData(new Sum { Id = "seed" }),
        ["split table"] = model =>
            model.Entity<Sum>().SplitToTable("More", more => more.Property(sum => sum.Total)),
    };

    public static Dictionary<string, Action<ModelBuilder>> IndexFeatures { get; } = new()
    {
        ["index"] = model => Of(model).HasIndex(parcel => parcel.Weight),
        ["descending index"] = model => Of(model).HasIndex(parcel => parcel.Weight).IsDescending(),
        ["partial index"] = model => Of(model).HasIndex(parcel => parcel.Note).HasFilter("Floor > 0 "),
        ["index over a foreign key"] = model => model.Entity<Scan>().HasIndex("ParcelId", "Id"),
    };

    /// <summary>The rows never violate the first, and always violate the second.</summary>
    public static Dictionary<string, Action<ModelBuilder>> UniqueFeatures { get; } = new()
    {
        ["unique index"] = model => Of(model).HasIndex("Id", "Floor").IsUnique(),
        ["violated index"] = model => Of(model).HasIndex(parcel => parcel.Floor).IsUnique(),
    };

    public static Dictionary<string, Action<ModelBuilder>> Features { get; } =
        new([.. RowFeatures, .. IndexFeatures, .. UniqueFeatures]);

    public static Action<ModelBuilder> With(params string[] features) => model =>
    {
        LabelOf(model).ToJson().OwnsOne(label => label.To);
        model.Entity<Scan>().ComplexProperty(scan => scan.Route).ToJson()
            .ComplexProperty(route => route.From);
        Of(model).Property(parcel => parcel.Floor).HasDefaultValue(7);
        Scale(model, 2);
        Serialize(model, new());
        model.Entity<Letter>();
        model.Entity<Sum>().Property<int?>("Spare");
        model.Entity<Scan>().HasOne<Parcel>().WithMany().HasForeignKey(scan => scan.ParcelId);
        foreach (var feature in Features.Where(one => features.Contains(one.Key))) feature.Value(model);
    };

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.ReplaceService<IModelCacheKeyFactory, ReleaseKeys>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => _release(modelBuilder);

    private static EntityTypeBuilder<Parcel> Of(ModelBuilder model) => model.Entity<Parcel>();

    private static OwnedNavigationBuilder<Parcel, Label> LabelOf(ModelBuilder model) =>
        Of(model).OwnsOne(parcel => parcel.Label);

    private static void Scale(ModelBuilder model, double factor) =>
        Of(model).Property(parcel => parcel.Weight)
            .HasConversion(weight => weight * factor, stored => stored / factor);

    private static void Serialize(ModelBuilder model, JsonSerializerOptions options) =>
        Of(model).Property(parcel => parcel.Sender).HasConversion(
            sender => JsonSerializer.Serialize(sender, options),
            text => JsonSerializer.Deserialize<Person>(text, options)!);

    internal sealed record Person(string Name);

    internal sealed record Place(string City);

    internal sealed record Origin(string City);

    internal sealed class Route
    {
        public int Stops { get; init; }

        public Origin From { get; init; } = new("Bergen");
    }

    internal sealed class Label
    {
        public Stage Stage { get; init; } = Stage.Sent;

        public Place To { get; init; } = new("Oslo");
    }

    internal class Parcel
    {
        public required string Id { get; init; }

        public double Weight { get; init; }

        public int Floor { get; init; }

        public int Neighbours { get; set; }

        public string Note { get; set; } = "new";

        public Person Sender { get; init; } = new("Ann");

        public List<Stage> Stages { get; init; } = [Stage.Packed, Stage.Sent];

        public Label Label { get; init; } = new();
    }

    internal sealed class Letter : Parcel;

    internal sealed class Scan
    {
        public required string Id { get; init; }

        public string? ParcelId { get; set; }

        public Route Route { get; init; } = new();
    }

    /// <summary>Inserts, reads, updates and deletes, and gets past a violated index.</summary>
    internal sealed class Packer : IViewHandler<Depot>
    {
        public async Task HandleAsync(EventEnvelope envelope, Depot rows, CancellationToken cancellationToken)
        {
            var number = ((Booked)envelope.Event).Amount;
            var parcel = rows.Add(new Letter { Id = $"{number}", Weight = number }).Entity;
            rows.Add(new Scan { Id = parcel.Id, ParcelId = parcel.Id });
            try
            {
                await rows.SaveChangesAsync(cancellationToken);
            }
            catch (DbUpdateException)
            {
                rows.ChangeTracker.Clear();
                return;
            }

            parcel.Neighbours = await rows.Set<Parcel>().CountAsync(cancellationToken);
            parcel.Note = "counted";
            if (number == 4) rows.Remove(parcel);
        }
    }

    private sealed class ReleaseKeys : IModelCacheKeyFactory
    {
        public object Create(DbContext context, bool designTime) => (((Depot)context)._release, designTime);
    }
}
