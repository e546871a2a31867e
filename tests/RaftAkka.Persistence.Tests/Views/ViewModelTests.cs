using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.ValueGeneration;
using RaftAkka.JournalTesting;
using RaftAkka.Views.Models;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>The fingerprint of a model, and the models that a view warns of.</summary>
[Needs(Need.RealTime | Need.Processes)]
public sealed class ViewModelTests
{
    private static readonly DateTime FirstUse = new(DateTime.UtcNow.Ticks | 1, DateTimeKind.Utc);

    public static string FingerprintOfAllFeatures() => FingerprintOf(Depot.With([.. Depot.Features.Keys]));

    [Fact]
    public void Each_feature_changes_the_fingerprint_but_an_index_only_if_it_is_unique()
    {
        var plain = FingerprintOf(Depot.With());

        Assert.DoesNotContain(
            Depot.Features.Keys.Except(Depot.IndexFeatures.Keys),
            feature => FingerprintOf(Depot.With(feature)) == plain);
        Assert.Equal(plain, FingerprintOf(Depot.With([.. Depot.IndexFeatures.Keys])));
    }

    [Fact]
    public async Task The_fingerprint_is_the_same_in_another_process_and_culture()
    {
        var start = new ProcessStartInfo("dotnet", [typeof(Depot).Assembly.Location, "fingerprint"])
        {
            RedirectStandardOutput = true,
        };
        using var child = Process.Start(start)!;
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NegativeSign) = (",", "−");
        CultureInfo.CurrentCulture = culture;

        var here = FingerprintOfAllFeatures();

        Assert.Equal(here, (await child.StandardOutput.ReadToEndAsync().WaitAsync(Patience.Limit)).Trim());
    }

    [Fact]
    public void An_unknown_annotation_and_the_members_of_a_converted_class_count_but_its_place_does_not()
    {
        var first = FingerprintOf(WithJson<First.Address>);

        Assert.Equal(first, FingerprintOf(WithJson<Moved.Address>));
        Assert.NotEqual(first, FingerprintOf(WithJson<Renamed.Address>));
        Assert.NotEqual(first, FingerprintOf(WithJson<Attributed.Address>));
        Assert.NotEqual(first, FingerprintOf(model =>
        {
            WithJson<First.Address>(model);
            model.Entity<Sum>().Property(sum => sum.Total).HasAnnotation("Future:Packing", 2);
        }));
    }

    [Fact]
    public void A_random_part_of_a_captured_object_costs_no_build()
    {
        Assert.Equal(FingerprintOf(model => Encrypt(model)), FingerprintOf(model => Encrypt(model)));

        static void Encrypt(ModelBuilder model)
        {
            using var cipher = Aes.Create();
            var salt = cipher.IV;
            Column<string>(model).HasConversion(text => text + salt.Length, stored => stored);
        }
    }

    [Theory]
    [InlineData("datetime()", true), InlineData("CURRENT_TIMESTAMP", true), InlineData("date('NOW')", true)]
    [InlineData("strftime('%s')", true), InlineData("julianday()", true), InlineData("unixepoch()", true)]
    [InlineData("hex(randomblob(4))", true), InlineData("own(time())", true)]
    [InlineData("datetime('2020-01-01')", false), InlineData("unixepoch('2020-01-01')", false)]
    [InlineData("'random'", false), InlineData("'now'", false), InlineData("own(1)", false)]
    [InlineData("Own (b(RANDOM()))", true), InlineData("CAST(1 AS TEXT)", false), InlineData("1 +", false)]
    public void SQLite_tells_which_default_has_a_clock_or_chance(string sql, bool varies) =>
        Assert.Equal(varies, SqlDefaults.Varies(sql));

    [Fact]
    public void Values_that_each_copy_would_invent_are_mistakes_and_constants_are_not()
    {
        var mistakes = ModelOf(model =>
        {
            var sums = model.Entity<Sum>();
            sums.Property<string>("Sql").HasDefaultValueSql("datetime()");
            sums.Property<Guid>("Chance").HasDefaultValue(Guid.NewGuid());
            sums.Property<DateTime>("Static").HasDefaultValue(FirstUse);
            sums.Property<Guid?>("Generated").HasValueGenerator<GuidValueGenerator>();
            sums.Property<long>("Seeded");
            sums.Property<DateTime>("Constant").HasDefaultValue(new DateTime(2020, 1, 1).AddTicks(1));
            sums.Property<string?>("Derived").HasValueGenerator<KeyCopier>();
            sums.Property<string?>("Salted").HasConversion(text => text + Guid.NewGuid(), stored => stored);
            sums.HasData(new
            {
                Id = "a",
                Total = 1L,
                Seeded = Stopwatch.GetTimestamp(),
                Salted = "x",
                Derived = "a",
                Generated = Guid.Empty,
            });
        }).Mistakes;

        Assert.Collection(
            mistakes,
            mistake => Assert.StartsWith("The default of Sum.Sql", mistake, StringComparison.Ordinal),
            mistake => Assert.Contains("generator of Sum.Generated", mistake, StringComparison.Ordinal),
            mistake => Assert.StartsWith("The default of Sum.Chance", mistake, StringComparison.Ordinal),
            mistake => Assert.StartsWith("The default of Sum.Static", mistake, StringComparison.Ordinal),
            mistake => Assert.StartsWith("The seed data of Sum.Seeded", mistake, StringComparison.Ordinal));
    }

    private static ViewModel ModelOf(Action<ModelBuilder> release)
    {
        Depot.Release.Value = release;
        using var context = new Depot(new DbContextOptionsBuilder<Depot>().UseSqlite().Options);
        return new ViewModel(context);
    }

    private static string FingerprintOf(Action<ModelBuilder> release) =>
        ModelOf(release).LayoutWith([]).Fingerprint;

    private static PropertyBuilder<T> Column<T>(ModelBuilder model) =>
        model.Entity<Sum>().Property<T>("Value");

    private static void WithJson<T>(ModelBuilder model) => Column<List<T>>(model).HasConversion(
        value => JsonSerializer.Serialize(value, JsonSerializerOptions.Default),
        text => JsonSerializer.Deserialize<List<T>>(text, JsonSerializerOptions.Default)!);

    internal sealed class KeyCopier : ValueGenerator<string>
    {
        public override bool GeneratesTemporaryValues => false;

        public override string Next(EntityEntry entry) => ((Sum)entry.Entity).Id;
    }

    private static class First
    {
        public sealed record Address(string City);
    }

    private static class Moved
    {
        public sealed record Address(string City);
    }

    private static class Renamed
    {
        public sealed record Address(string Town);
    }

    private static class Attributed
    {
        public sealed record Address([property: JsonPropertyName("town")] string City);
    }
}
