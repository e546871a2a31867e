using System.IO.Compression;
using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Moving;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Copying;

/// <summary>Exports as other programs write them.</summary>
public sealed class ExportSpellingTests
{
    private static readonly DateTime Noon = new(2026, 3, 4, 12, 0, 0, DateTimeKind.Utc);

    private static readonly RawRecord[] WithTimes =
    [
        new RawEvent(1, "a", 1, Noon, "w", [], "", 1, "", []),
        new RawReminder("a", "key", "token", Noon, null, 1, Noon, Noon, null, 1, "", [])
        {
            Status = new RawStatus(1, "failed", Noon, IsParked: true),
        },
        new RawReminder("a", "key", "token", Noon, null, 0, LastAttempt: null, Noon, null, 1, "", []),
    ];

    [Theory, InlineData("T12:00:00+00:00"), InlineData("T13:00:00+01:00"), InlineData("T06:30:00.000-05:30")]
    public void An_offset_is_converted(string time) =>
        Assert.All(WithTimes, record => Assert.Equal(record.ToJson(), Respelt(record, time).ToJson()));

    [Theory, InlineData("T12:00:00"), InlineData(""), InlineData(" 12:00:00 CET")]
    public void A_time_needs_its_zone(string time) => Assert.All(WithTimes, record => Assert.Contains(
        "ISO 8601 with its zone", Assert.Throws<JsonException>(() => Respelt(record, time)).Message,
        StringComparison.Ordinal));

    [Theory, InlineData("T12:00:00+00:00", DateTimeKind.Utc), InlineData("T13:00:00+01:00", DateTimeKind.Utc)]
    [InlineData("T12:00:00", DateTimeKind.Unspecified)]
    public void The_time_of_a_snapshot_is_never_local(string time, DateTimeKind kind)
    {
        var snapshot = new RawSnapshot("a", 1, Noon, 1, "", []);

        var read = Assert.IsType<RawSnapshot>(Respelt(snapshot, time)).Timestamp;

        Assert.Equal((Noon.Ticks, kind), (read.Ticks, read.Kind));
        Assert.Equal(snapshot.ToJson(), (snapshot with { Timestamp = Noon.ToLocalTime() }).ToJson());
    }

    [Fact]
    public void The_refusal_of_a_later_version_does_not_blame_the_encoding()
    {
        using var folder = new TempFolder();
        File.WriteAllBytes(folder["export"], new RawHeader("raftakka-journal", 99).ToJson());

        var refusal = Assert.Throws<InvalidDataException>(() => ExportFile.Read(folder["export"]).ToList());

        Assert.DoesNotContain("UTF", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("gzip"), InlineData("UTF-16")]
    public void The_refusal_of_another_encoding_names_it(string encoding)
    {
        using var folder = new TempFolder();
        var header = Encoding.UTF8.GetString(new RawHeader("raftakka-journal", 1).ToJson());
        using (var file = File.Create(folder["export"]))
        using (var text = encoding == "gzip"
            ? new StreamWriter(new GZipStream(file, CompressionMode.Compress))
            : new StreamWriter(file, Encoding.Unicode))
            text.WriteLine(header);

        var refusal = Assert.Throws<InvalidDataException>(() => ExportFile.Read(folder["export"]).ToList());

        Assert.Contains(encoding, refusal.Message, StringComparison.Ordinal);
    }

    private static RawRecord Respelt(RawRecord record, string time) => RawRecord.FromJson(JsonElement.Parse(
        Encoding.UTF8.GetString(record.ToJson()).Replace("T12:00:00Z", time, StringComparison.Ordinal)))!;
}
