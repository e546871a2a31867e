using System.Text;
using System.Text.Json;
using Akka.Persistence.Query;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>Headers as a value, and their bytes. A line never changes once it is released.</summary>
public sealed class HeaderBytesTests
{
    private static readonly EventHeaders Two = new() { ["u"] = "ä", ["gone"] = null, ["T"] = "" };
    private static readonly byte[] Value = [4, 1, 0x6D, 0xDD];

    [Theory]
    [InlineData(false, "01 05 0177 0161 04016DDD")]
    [InlineData(true, "02 05 0177 0161 08 015400 017502C3A4 04016DDD")]
    public void An_event_has_format_2_only_with_headers(bool hasHeaders, string golden)
    {
        var headers = hasHeaders ? Two : EventHeaders.Empty;
        using Packer content = new(), record = new();

        EventContent.WriteStart(content, ticks: 5, "w", "a", HeaderCodec.Encode(headers)).Raw(Value);

        Assert.Equal(Parse(golden), content.ToArray());
        EventFields.Write(record.Text("id"), 1, [], content.Written);
        Assert.Equal(headers, EventDecoder.HeadersOf(record.Written));
        Assert.Equal(new StoredType(4, "m"), StoredType.Of(record.Written));
        Assert.EndsWith(
            hasHeaders ? "\"3Q==\",\"headers\":{\"T\":\"\",\"u\":\"ä\"}}" : "\"3Q==\"}",
            Encoding.UTF8.GetString(RawEvent.Decode(1, record.Written).ToJson()));
    }

    [Fact]
    public void A_message_with_headers_begins_with_a_serializer_and_a_manifest_that_older_releases_reject()
    {
        var stored = MessageHeaders.Join(HeaderCodec.Encode(Two), Value);

        Assert.Equal(Parse("EB24 0D302E382E302068656164657273 08 015400 017502C3A4 04016DDD"), stored);
        var raw = RawReminder.Of(new StoredReminder("r", "k") { Message = stored });
        Assert.Equal((4, "m", Two), (raw.SerializerId, raw.Manifest, raw.Headers));
        Assert.Equal(stored, ReminderEdit.ReadAll(raw.ToEdit()).Single().Reminder.Message);
        Assert.Same(Value, MessageHeaders.Join([], Value));
    }

    [Fact]
    public void Headers_are_a_value_with_case_sensitive_names()
    {
        var given = new Dictionary<string, string> { ["T"] = "", ["u"] = "old" };
        var same = new EventHeaders(given) { ["u"] = "ä" };

        Assert.True(same.Equals(Two) && same.GetHashCode() == Two.GetHashCode());
        Assert.False(Two.Equals(new(Two) { ["u"] = "a" }) || Two.Equals(new(Two) { ["more"] = "" }));
        Assert.Equal(("ä", null, null), (Two["u"], Two["U"], Two["gone"]));
        Assert.Equal("{\"T\":\"\",\"u\":\"\\u00E4\"}", JsonSerializer.Serialize(Two));
        Assert.DoesNotMatch("ä", $"{Two}");
        Assert.Throws<ArgumentException>(() => new EventHeaders { [""] = "a" });
    }

    [Fact]
    public void A_unit_test_gives_headers_to_a_copy_of_its_envelope()
    {
        var plain = new EventEnvelope(Offset.Sequence(7), "id", 2, "event", 5, ["tag"]);

        var copy = plain.WithHeaders(Two);

        Assert.Equal((plain, 5, "tag"), (copy, copy.Timestamp, copy.Tags.Single()));
        Assert.Equal((EventHeaders.Empty, Two), (plain.GetHeaders(), copy.GetHeaders()));
    }

    private static byte[] Parse(string hex) =>
        Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
}
