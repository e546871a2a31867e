using System.Collections;
using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Newtonsoft.Json.Converters;
using RaftAkka.JournalTesting;
using RaftAkka.Views.Models;
using JsonSerializerSettings = Newtonsoft.Json.JsonSerializerSettings;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>What differs from process to process builds no view. What a developer changes does.</summary>
[Needs(Need.RealTime)]
public sealed class UnchangedModelTests
{
    [Fact]
    public void The_state_of_a_captured_object_is_left_to_the_version()
    {
        using var first = Aes.Create();
        using var second = Aes.Create();
        Expression<Func<int>> code = () => 1;
        (object, object)[] pairs =
        [
            (first, second),
            (new Service(Guid.NewGuid()), new Service(Guid.NewGuid())),
            (new ConcurrentBag<Aes>(), new ConcurrentBag<Aes> { first, second }),
            (new Dictionary<int, Aes> { [1] = first }, new Dictionary<int, Aes> { [2] = second }),
            (Calling(first), Calling(second)),
            (code.Compile(), code.Compile()),
            (OptionsWith(new OwnConverter(first, "a")), OptionsWith(new OwnConverter(second, "a"))),
        ];

        Assert.DoesNotContain(pairs, pair => Capturing(pair.Item1) != Capturing(pair.Item2));
    }

    [Fact]
    public void Captured_scalars_their_collections_and_JSON_options_count()
    {
        (object, object)[] pairs =
        [
            ("a", "b"),
            (DayOfWeek.Monday, DayOfWeek.Friday),
            (new byte[] { 1 }, new byte[] { 2 }),
            (new List<decimal> { 1 }, new List<decimal> { 1, 2 }),
            (new List<(int, char)> { (1, 'a') }, new List<(int, char)> { (1, 'b') }),
            (new Dictionary<int, int[]> { [1] = [1] }, new Dictionary<int, int[]> { [1] = [2] }),
            (new Hashtable { [1] = "a" }, new Hashtable { [1] = "b" }),
            (Calling(1), Calling(2)),
            (JsonSerializerOptions.Default, JsonSerializerOptions.Web),
            (OptionsWith(new OwnConverter(null, "a")), OptionsWith(new JsonStringEnumConverter())),
            (OptionsWith(new OwnConverter(null, "a")), OptionsWith(new OwnConverter(null, "b"))),
            (SettingsWith("yyyy"), SettingsWith("yy")),
        ];

        Assert.DoesNotContain(pairs, pair => Capturing(pair.Item1) == Capturing(pair.Item2));

        static JsonSerializerSettings SettingsWith(string format) =>
            new() { Converters = { new IsoDateTimeConverter { DateTimeFormat = format } } };
    }

    [Fact]
    public void A_scalar_that_a_converter_reads_from_an_object_counts_without_the_rest_of_that()
    {
        Assert.Equal(Scaling(new(Guid.NewGuid(), Factor: 2)), Scaling(new(Guid.NewGuid(), Factor: 2)));
        Assert.NotEqual(Scaling(new(Guid.Empty, Factor: 2)), Scaling(new(Guid.Empty, Factor: 3)));

        static string Scaling(Service service) => FingerprintOf(model =>
            Column<int>(model).HasConversion(value => value * service.Factor, stored => stored));
    }

    [Fact]
    public void A_clock_or_chance_in_seeds_and_defaults_is_a_mistake_and_costs_no_build_if_allowed()
    {
        // Each is called once for a start, which then creates its model twice.
        Func<Action<ModelBuilder>>[] starts =
        [
            () => model => Seed(model, DateTime.UtcNow),
            () => model => model.Entity<Sum>().HasData(NewSum(), NewSum(), NewSum()),
            () => model => Column<Guid>(model).HasDefaultValue(Guid.NewGuid()),
            () => WithStaticClock((model, now) => Seed(model, now)),
            () => WithStaticClock((model, now) => Seed(model, now).HasConversion<long>()),
            () => WithStaticClock((model, now) => Column<DateTime>(model).HasDefaultValue(now)),
        ];

        Assert.All(starts, start =>
        {
            var model = ModelOf(start());
            Assert.Single(model.Mistakes);
            Assert.Equal(model.LayoutWith([]).Fingerprint, FingerprintOf(start()));
        });

        static Sum NewSum() => new() { Id = $"{Guid.NewGuid()}" };

        static Action<ModelBuilder> WithStaticClock(Action<ModelBuilder, DateTime> use)
        {
            var now = new DateTime(DateTime.UtcNow.Ticks | 1, DateTimeKind.Utc);
            return model => use(model, now);
        }
    }

    [Fact]
    public void Constants_count_beside_a_clock_and_behind_a_converter_with_chance()
    {
        Func<int, Action<ModelBuilder>>[] releases =
        [
            day => model => Column<int>(model).HasDefaultValue(day),
            day => model => Seed(model, DateTime.UtcNow, new DateTime(2020, 1, day)),
            day => model =>
                Seed(model, $"{day}").HasConversion(text => text + Guid.NewGuid(), stored => stored),
        ];

        Assert.All(releases, release =>
        {
            Assert.Equal(FingerprintOf(release(1)), FingerprintOf(release(1)));
            Assert.NotEqual(FingerprintOf(release(1)), FingerprintOf(release(2)));
        });
    }

    [Fact]
    public void Only_a_default_that_varies_is_refused_also_in_a_complex_property()
    {
        var model = ModelOf(model =>
        {
            Column<string>(model).HasDefaultValueSql("CURRENT_TIMESTAMP");
            model.Entity<Sum>().Property<string>("Word").HasDefaultValueSql("'random'");
            model.Entity<Depot.Scan>().ComplexProperty(scan => scan.Route).Ignore(route => route.From)
                .Property(route => route.Stops).HasDefaultValueSql("random()");
        });

        Assert.Equal(2, model.Mistakes.Count);
        Assert.Contains(model.Mistakes, one => one.Contains("Sum.Value", StringComparison.Ordinal));
        Assert.Contains(model.Mistakes, one => one.Contains("Route_Stops", StringComparison.Ordinal));
    }

    private static ViewModel ModelOf(Action<ModelBuilder> release)
    {
        Depot.Release.Value = release;
        using var context = new Depot(new DbContextOptionsBuilder<Depot>().UseSqlite().Options);
        return new ViewModel(context);
    }

    private static string FingerprintOf(Action<ModelBuilder> release) =>
        ModelOf(release).LayoutWith([]).Fingerprint;

    // As with a static field, both models of one start get the same object.
    private static string Capturing(object captured) => FingerprintOf(model =>
        Column<string>(model).HasConversion(text => string.Concat(text, captured), stored => stored));

    private static Func<string> Calling(object captured) => () => $"{captured}";

    private static JsonSerializerOptions OptionsWith(JsonConverter converter) =>
        new() { Converters = { converter } };

    private static PropertyBuilder<T> Column<T>(ModelBuilder model) =>
        model.Entity<Sum>().Property<T>("Value");

    private static PropertyBuilder<T> Seed<T>(ModelBuilder model, params T[] values)
    {
        foreach (var (index, value) in values.Index())
            model.Entity<Sum>().HasData(new { Id = $"{index}", Total = 0L, Value = value });
        return Column<T>(model);
    }

    private sealed record Service(Guid Session, int Factor = 1);

    private sealed class OwnConverter(Aes? cipher, string format) : JsonStringEnumConverter
    {
        public Aes? Cipher { get; } = cipher;

        public string Format { get; } = format;
    }
}
