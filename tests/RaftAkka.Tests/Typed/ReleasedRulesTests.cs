using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>The data of a release is read by its rules, and that release reads the present data.</summary>
public sealed class ReleasedRulesTests
{
    [Theory]
    [InlineData("""{"Value":"007"}""")]
    [InlineData("""{"Value":"007"} """)]
    [InlineData("""#2{"Value":"007"}""")]
    public void A_text_with_leading_zeros_becomes_its_number(string stored)
    {
        OpensWithWarning(stored, (AsRecord<int> read) => read.Value, 7);
        OpensWithWarning(stored, (AsRecord<decimal?> read) => read.Value, 7m);
        Assert.Equal(7, Replayed<AsRecord<int>>(Encoding.UTF8.GetBytes(stored)).Value);
    }

    [Fact]
    public void So_does_an_item_or_a_key()
    {
        OpensWithWarning("""["-01.5"] """, (List<double> read) => read[0], -1.5);
        OpensWithWarning("""{"007":1} """, (Dictionary<long, int> read) => read.Keys.Single(), 7);
    }

    [Fact]
    public void A_text_with_spaces_is_decoded_as_Base64() => OpensWithWarning(
        """{"Value":"AQID BAUG"} """, (AsRecord<byte[]> read) => Convert.ToHexString(read.Value),
        "010203040506");

    [Fact]
    public void A_padded_text_becomes_its_flags()
    {
        OpensWithWarning("""{"Value":"Read  "} """, (AsRecord<Rights> read) => read.Value, Rights.Read);
        OpensWithWarning("""#2{"Value":"Read "}""", (AsRecord<Rights> read) => read.Value, Rights.Read);
        OpensWithWarning(
            """{"Read ":1} """, (Dictionary<Rights, int> read) => read.Keys.Single(), Rights.Read);
    }

    // Only 0.4.0 and later write a number behind flags. This one is 5, and Read is 1 now.
    [Theory]
    [InlineData("""{"Value":"Read\t \t"} """)]
    [InlineData("""#2{"Value":"Read\t \t"}""")]
    public void Flags_that_release_040_stored_with_another_number_stay_refused(string stored) => Assert.All(
        Decoded.Of<AsRecord<Rights>>(stored), read => Assert.Contains("had the bits 0x5", read.Refusal));

    [Theory]
    [InlineData("""{"VALUE" :null} """)]
    [InlineData("""#2{"VALUE?":null}""")]
    public void An_unused_member_is_skipped_if_one_in_other_capitals_cannot_hold_it(string stored) =>
        OpensWithWarning(stored, (AsRecord<int> read) => read.Value, 0);

    [Fact]
    public void A_new_member_of_a_struct_without_one_sure_value_is_zero() => Assert.Equal(
        Guid.Empty, Replayed<WithId>("""{"Amount":5} """u8.ToArray()).Id);

    [Fact]
    public void A_default_that_release_030_did_not_give_to_a_struct_is_reported() => Assert.All(
        Decoded.Of<List<Money>>("""[{"Amount":5},{"Amount":6}] """).Where(IsStored), read =>
        {
            Assert.Equal([new(5), new(6)], (List<Money>)read.Value!);
            Assert.Matches(@"Money\.Currency.*0\.3\.0", Assert.Single(read.Warnings));
        });

    [Theory]
    [InlineData("{\"Amount\":5}\t ", 0)]
    [InlineData("{\"Amount\":5,\"Currency\":\"USD\"} ", 0)]
    [InlineData("{\"Amount\":5,\"Unit\" :null} ", 1)]
    public void Other_structs_only_warn_of_a_rename(string stored, int warnings) =>
        Assert.All(Decoded.Of<Money>(stored), read => Assert.Equal(warnings, read.Warnings.Count));

    [Theory]
    [InlineData("{\"Value\":\"007\"}\t ")]
    [InlineData("{\"Value\":\"007\"}\r\r ")]
    [InlineData("#2{\"Value\":\"007\"}\r\r")]
    public void Data_with_the_mark_of_a_later_release_keeps_its_zeros(string stored) => Assert.All(
        Decoded.Of<AsStruct<int>>(stored), read => Assert.Contains("is no Int32", read.Refusal));

    [Fact]
    public void What_no_release_read_is_refused_by_the_present_rules() => Assert.Contains(
        "is no Int32", Decoded.Of<AsRecord<int>>("""{"VALUE":"seven"} """)[0].Refusal);

    [Fact]
    public void What_the_present_rules_read_gives_no_warning() => Assert.All(
        Decoded.Of<AsRecord<int>>("""{"VALUE":"7"} """),
        read => Assert.Equal((new AsRecord<int>(7), 0), (read.Value, read.Warnings.Count)));

    [Theory]
    [InlineData("\r\n")]
    [InlineData("\r\n\r\n")]
    [InlineData("\r \r")]
    public void The_line_ends_of_other_programs_are_no_mark(string end) => Assert.Equal(
        Strictness.Lenient, new Trailer(new(Encoding.UTF8.GetBytes("{}" + end))).Strictness);

    // These bytes are in logs and backups.
    [Fact]
    public void The_marks_have_these_bytes() => Assert.Equal(
        "{\"Count\":2,\"Note\" :null,\"Double\" : 4}\r\t  \t\t\t \t \t\t     \r ",
        Encoding.UTF8.GetString(Request(new Line(2))));

    // Releases 0.3.0 and 0.4.0 find their marks at the end, and by the length of a name's token.
    [Fact]
    public void Older_readers_find_their_marks_in_the_present_bytes()
    {
        var (line, price) = (Request(new Line(2)), Request(new AsStruct<Line>(new(2))));

        Assert.Equal(("\r ", "\t "), (EndOf(line), EndOf(price)));
        Assert.Equal(["Note", "Double"], UnusedIn(line));
        Assert.Empty(UnusedIn(Codec.EncodeReply(new Line(2), typeof(Line), Strictness.Strict)));
        Assert.Equal(new Line(2), JsonSerializer.Deserialize<Line>(line, OlderServer));
        Assert.Equal(new Line(2), JsonSerializer.Deserialize<AsStruct<Line>>(price, OlderServer).Value);

        static string EndOf(byte[] bytes) => Encoding.UTF8.GetString(bytes[^2..]);
    }

    [Fact]
    public void The_mark_adds_only_white_space_to_the_field_format()
    {
        var (strict, released) = (Fields(Strictness.Strict), Fields(Strictness.Lenient));

        Assert.NotEqual(released, strict);
        Assert.Equal(released, strict.TrimEnd(' ', '\t', '\r'));

        static string Fields(Strictness strictness) => Encoding.UTF8.GetString(
            Decoded.BytesOf(new Line(2), ValueRole.State, byFields: true, strictness, Codec).ToArray());
    }

    // The session table refuses commands by the size of its results, and all servers must agree on that.
    [Fact]
    public void The_result_of_a_command_has_the_bytes_of_earlier_releases()
    {
        var command = Envelope.Wrap(Request(new Line(2)));

        var result = ((IStateMachine)new Echo()).Apply(new(new(1), default, default, command));

        Assert.Equal(Envelope.Wrap("""{"Count":2,"Note":null,"Double":4}"""u8.ToArray()), result.ToArray());
    }

    private static void OpensWithWarning<T, TPart>(string stored, Func<T, TPart> select, TPart expected) =>
        Assert.All(Decoded.Of<T>(stored), read =>
        {
            Assert.Null(read.Refusal);
            Assert.Equal(expected, select((T)read.Value!));
            Assert.Single(read.Warnings, text => text.Contains("0.3.0", StringComparison.Ordinal));
        });

    private static bool IsStored(Decoded read, int role) => (ValueRole)role != ValueRole.Reply;

    private static List<string> UnusedIn(byte[] bytes)
    {
        var names = new List<string>();
        for (var json = new Utf8JsonReader(bytes); json.Read();)
        {
            var isSpaced = json.BytesConsumed - json.TokenStartIndex > json.ValueSpan.Length + "\"\":".Length;
            if (json.TokenType == JsonTokenType.PropertyName && isSpaced) names.Add(json.GetString()!);
        }

        return names;
    }

    [Flags]
    private enum Rights { None = 0, Read = 1, Write = 2 }

    private readonly record struct Money(decimal Amount, string Currency = "EUR", int Cents = 0);

    private readonly record struct WithId(decimal Amount)
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    private sealed record Line(int Count, string? Note = null)
    {
        public int Double => 2 * Count;

        [JsonIgnore]
        public bool IsActive => Count > 0;
    }

    private sealed class Echo() : StateMachine<int, Line, Line>(0)
    {
        public override Line Apply(Line command, CommandContext context) => command;
    }
}
