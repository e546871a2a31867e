using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using RaftAkka.Typed.Json;

namespace RaftAkka.Tests.Typed;

public sealed class ScratchWriterTests
{
    private static readonly JsonWriterOptions Usual = new() { MaxDepth = 64 };

    [Theory, InlineData(1), InlineData(20_000)]
    public void A_later_value_does_not_change_an_earlier_one(int length)
    {
        var first = Write(new string('a', length));
        var second = Write("b");

        Assert.Equal(($"\"{new string('a', length)}\"", "\"b\""), (TextOf(first), TextOf(second)));
    }

    [Fact]
    public void A_value_may_be_written_while_another_is()
    {
        Write("earlier");
        var outer = ScratchWriter.Take(Usual);
        outer.Json.WriteStartArray();

        var inner = Write("inner");
        outer.Json.WriteEndArray();
        outer.Json.Flush();

        Assert.Equal(("[]", "\"inner\""), (TextOf(outer.Finish()), TextOf(inner)));
    }

    [Fact]
    public void Each_value_gets_its_own_options()
    {
        var relaxed = Write("ä", Usual with { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

        Assert.Equal(("\"ä\"", "\"\\u00E4\""), (TextOf(relaxed), TextOf(Write("ä"))));
    }

    private static ReadOnlySequence<byte> Write(string text, JsonWriterOptions? options = null)
    {
        var scratch = ScratchWriter.Take(options ?? Usual);
        scratch.Json.WriteStringValue(text);
        scratch.Json.Flush();
        return scratch.Finish();
    }

    private static string TextOf(ReadOnlySequence<byte> bytes) => Encoding.UTF8.GetString(bytes.ToArray());
}
