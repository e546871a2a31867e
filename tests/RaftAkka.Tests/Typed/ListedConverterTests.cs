using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NodaTime;
using NodaTime.Serialization.SystemTextJson;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

public sealed class ListedConverterTests
{
    private static readonly Claims.Filed Filed = new(new(2026, 3, 1), Instant.FromUtc(2026, 3, 1, 12, 0));

    private static readonly JsonConverter[] Noda =
    [
        .. new JsonSerializerOptions().ConfigureForNodaTime(DateTimeZoneProviders.Tzdb)
            .WithIsoIntervalConverter().WithIsoDateIntervalConverter().Converters,
    ];

    [Fact]
    public void A_converter_chooses_the_form_wherever_its_type_occurs()
    {
        using var release = new TypedRelease(typeof(Claims), Noda);
        var at = Filed.At!.Value;
        var diary = new Claims.Diary(
            new() { [Filed.On] = new Interval(at, null) }, [Filed.On, null],
            at.InZone(DateTimeZoneProviders.Tzdb["Europe/Berlin"]), Period.FromDays(3), Filed);

        var read = (Claims.Diary)release.Read(release.Write(diary));

        Assert.Equal(diary.Open, read.Open);
        Assert.Equal(diary.Days, read.Days);
        Assert.Equal(diary, read with { Open = diary.Open, Days = diary.Days });
        Assert.Contains("""{"$converted":"2026-03-01"}""", release.Write(Filed).Text);
        Assert.Empty(release.Warnings);
    }

    [Fact]
    public void What_release_050_wrote_reads_after_a_converter_is_added()
    {
        using var listed = new TypedRelease(typeof(Claims), [.. Noda, new NegatingConverter()]);
        using var attributed = new TypedRelease(typeof(LaterClaims));
        var old = StoredEvent.OfRelease050;

        Assert.Equal(Filed, listed.Read(old["Filed"]));
        Assert.Equal(new Claims.Box<long>(7), listed.Read(old["Box`1"]));
        Assert.Equal(new LaterClaims.Filed(Filed.On, Filed.At), attributed.Read(old["Filed"]));
    }

    [Fact]
    public void A_converter_is_added_or_retired_through_the_read_only_list()
    {
        using var without = new TypedRelease(typeof(Claims));
        using var reading = new TypedRelease(typeof(Claims), readOnly: Noda);
        using var writing = new TypedRelease(typeof(Claims), Noda);

        Assert.Equal(StoredEvent.OfRelease050["Filed"], without.Write(Filed));
        Assert.Equal(StoredEvent.OfRelease050["Filed"], reading.Write(Filed));
        Assert.Equal(Filed, reading.Read(writing.Write(Filed)));
        Assert.Matches(
            "LocalDate.*ReadOnlyConverters.*Filed.On",
            Assert.Throws<SerializationException>(() => without.Read(writing.Write(Filed))).Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Two_converters_for_one_type_are_refused_in_any_lists(int writing)
    {
        JsonConverter[] both = [JsonMetadataServices.Int64Converter, new NegatingConverter()];
        using var release = new TypedRelease(typeof(Claims), both[..writing], readOnly: both[writing..]);
        var stored = new StoredEvent("Claims.Box<Int64>", """#2{"Value":{"$converted":-7}}""");

        var refusal = Assert.Throws<SerializationException>(() => release.Read(stored));

        Assert.Contains("Int64Converter and NegatingConverter", refusal.Message);
    }

    [Fact]
    public void A_converter_in_both_lists_is_refused_with_the_cure()
    {
        using var release = new TypedRelease(
            typeof(Claims), [new NegatingConverter()], readOnly: [new NegatingConverter()]);

        var refusal = Assert.Throws<SerializationException>(() => release.Write(new Claims.Box<long>(7)));

        Assert.Contains("List only one, either in Converters, which also read, or in", refusal.Message);
    }

    [Fact]
    public void A_later_converter_does_not_change_what_another_has_written()
    {
        using var first = new TypedRelease(typeof(Claims), [new UnixSeconds()]);
        using var later = new TypedRelease(typeof(Claims), [new UnixSeconds(), new NegatingConverter()]);

        Assert.Equal(Filed, later.Read(first.Write(Filed)));
        Assert.Equal(first.Write(Filed), later.Write(Filed));
    }

    [Fact]
    public void An_interval_needs_a_converter_that_calls_no_other()
    {
        var usual = new JsonSerializerOptions().ConfigureForNodaTime(DateTimeZoneProviders.Tzdb);
        using var composite = new TypedRelease(typeof(Claims), [.. usual.Converters]);
        using var iso = new TypedRelease(
            typeof(Claims), [NodaConverters.IsoIntervalConverter, NodaConverters.IsoDateIntervalConverter]);
        object[] intervals =
            [new Claims.Lasted(new(Filed.At, null)), new Claims.Booked(new(Filed.On, Filed.On.PlusDays(2)))];

        Assert.All(intervals, one => Assert.Equal(one, iso.Read(iso.Write(one))));
        Assert.All(intervals, one => Assert.Matches(
            @"\.During.*converter",
            Assert.Throws<SerializationException>(() => composite.Write(one)).Message));
    }

    [Fact]
    public void A_converter_that_changes_a_value_is_refused()
    {
        var toMinutes = NodaTime.Text.InstantPattern.CreateWithInvariantCulture("uuuu-MM-dd HH:mm");
        using var release = new TypedRelease(typeof(Claims), [new NodaPatternConverter<Instant>(toMinutes)]);
        release.Write(Filed);

        var refusal = Assert.Throws<SerializationException>(
            () => release.Write(Filed with { At = Filed.At + Duration.FromSeconds(1) }));

        Assert.Contains("Filed.At", refusal.Message);
    }

    [Fact]
    public void A_null_converter_is_refused() => Assert.Throws<ArgumentException>(
        () => new TypedValueOptions(typeof(Claims).Assembly) { Converters = [null!] });

    private sealed class UnixSeconds : JsonConverter<Instant>
    {
        public override Instant Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Instant.FromUnixTimeSeconds(JsonSerializer.Deserialize<long>(ref reader, options));

        public override void Write(Utf8JsonWriter writer, Instant value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.ToUnixTimeSeconds(), options);
    }
}
