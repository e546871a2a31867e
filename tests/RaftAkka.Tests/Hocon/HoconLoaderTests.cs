using RaftAkka.Hocon;

namespace RaftAkka.Tests.Hocon;

public sealed class HoconLoaderTests
{
    private readonly FilesInMemory _files = new()
    {
        ["uses.conf"] = "u = ${t}",
        ["adds.conf"] = "l += 2",
        ["both.json"] = """{ "j": 1, "k": 1 }""",
        ["both.conf"] = "k = 2",
    };

    [Theory]
    [InlineData("s { a = 1 }, x = ${s} { b = 2 }", "{ a = 1, b = 2 }")]
    [InlineData("s { a = 1 }, x = ${s}, x.b = 2", "{ a = 1, b = 2 }")]
    [InlineData("s { a = 1 }, x.b = 2, x = ${s}", "{ b = 2, a = 1 }")]
    [InlineData("x { a = 1 }, y = ${x}, y.b = 2", "{ a = 1 }")]
    [InlineData("s { l += 1 }, x = ${s} { l += 2 }", "{ l = [1, 2] }")]
    [InlineData("x.a = 1, x = null, x.b = 2", "{ b = 2 }")]
    [InlineData("x = ${nowhere}, x = 1", "1")]
    [InlineData("x { a = 1, b = ${x.a} }, x.a = 2", "{ a = 2, b = 2 }")]
    [InlineData("x.in.b = 1, x = ${x.in}, x.in = 2", "{ in = 2, b = 1 }")]
    [InlineData("x = a, y = ${x}b, x = ${y}c", "abc")]
    [InlineData("x = ${?x}a", "a")]
    [InlineData("x = 1, x = ${?no}${?no}", "1")]
    [InlineData("x = [${?no}, ${HOST}] ${?no} [2]", "[h1, 2]")]
    [InlineData("x = [{ h = a, h = ${?HOST} }]", "[{ h = h1 }]")]
    [InlineData("HOST = null, x = ${HOST}", "null")]
    [InlineData("x = [\" a \", \"null\", null x,  a  b ]", "[\" a \", \"null\", \"null x\", \"a  b\"]")]
    [InlineData("x = \"\"\"a\\n\"\"\"\"", "\"a\\\\n\\\"\"")]
    [InlineData("x { \"a.b\".c d : 1, includes = 2 }", "{ \"a.b\" = { \"c d\" = 1 }, includes = 2 }")]
    [InlineData("t = 1, x { include \"uses.conf\" }", "{ u = 1 }")]
    [InlineData("t = 1, x { t = 2, include required( file(\"uses.conf\") ) }", "{ t = 2, u = 2 }")]
    [InlineData("x { l = [1], include \"adds\" }", "{ l = [1, 2] }")]
    [InlineData("x { include \"both\" }", "{ j = 1, k = 2 }")]
    public void A_text_has_the_meaning_of_the_specification(string text, string x) =>
        Assert.Equal(x, X(text));

    [Theory]
    [InlineData("x { a { b = 1 } c = 2 }", "{ a = { b = 1 }, c = 2 }")]
    [InlineData("x = a+b", "\"a+b\"")]
    [InlineData("x = \"a\tb\"", "\"a\\u0009b\"")]
    [InlineData("# caf\uFFFD\nx = 1", "1")]
    public void Habits_from_the_parser_of_Akka_still_work(string text, string x) => Assert.Equal(x, X(text));

    [Theory]
    [InlineData("a = 1\ninclude 'both.conf'\nb = 1", "straight double quotes")]
    [InlineData("a = 1\ninclude both.conf\nb = 1", "straight double quotes")]
    [InlineData("a = 1\ninclude classpath(\"a\")", "not supported")]
    [InlineData("a = 1\n; encryption\nb { }", "'; encryption' is a key without a value")]
    [InlineData("a {\n};\nb = 1", "';' is a key without a value")]
    [InlineData("\na = 500,000\nb = 1", "'000' is a key without a value")]
    [InlineData("a =\nb = 1", "lacks its value")]
    [InlineData("a =\nb { }\na = 1", "cannot be mixed")]
    [InlineData("a = 1\na += 2", "cannot be mixed")]
    [InlineData("{ a = 1 }\nb = 1", "closes the whole file")]
    [InlineData("\na..b = 1", "Expected a key")]
    [InlineData("\na = [1,,2]", "comma without a value")]
    [InlineData("\na = \"open\nb = 2", "not closed on its line")]
    [InlineData("\na = \"\"\"open\n", "never closed")]
    [InlineData("\na = \"C:\\users\"", "backslash")]
    [InlineData("\na = caf\uFFFD", "UTF-8")]
    [InlineData("\n# comment\ra = 1\r", "CR alone")]
    [InlineData("\na = 1\rb = 2\r", "CR alone")]
    [InlineData("\na = ${HOST:-b}", "For a default")]
    [InlineData("a = ${b}\nb = ${a}", "refers to itself")]
    [InlineData("\na { b = ${a} }", "refers to itself")]
    [InlineData("m = [\n{ id = n1, id = n2 }]", "'id' occurs twice")]
    public void A_mistake_is_refused_with_its_line_and_cause(string text, string cause)
    {
        var refused = Assert.Throws<HoconException>(() => _files.Load(text));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, refused.Origin.Line);
    }

    [Theory]
    [InlineData("", "a {", 20_000, "deep")]
    [InlineData("", "a.", 20_000, "deep")]
    [InlineData("a = ", "[", 20_000, "deep")]
    [InlineData("", "a", 20_000, "A key has more")]
    [InlineData("", "# comment\n", 110_000, "characters")]
    [InlineData("a = [", "1,", 60_000, "values")]
    [InlineData("", "include \"both.conf\"\n", 300, "files")]
    [InlineData("", "a += 1\n", 1_100, "depend on each other")]
    [InlineData("a = b\n", "a = ${a}${a}\n", 60, "multiply")]
    [InlineData("a = [b]\n", "a = ${a}${a}\n", 60, "multiply")]
    public void A_text_beyond_a_limit_is_refused(string start, string piece, int times, string cause) =>
        Assert.Contains(
            cause,
            Assert.Throws<HoconException>(() => _files.Load(start + Repeated(piece, times))).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_list_can_grow_by_hundreds_of_lines() =>
        Assert.Equal(500, _files.Load(Repeated("a.b += 1\n", 500)).ToConfig().GetIntList("a.b").Count);

    private static string Repeated(string piece, int times) => string.Concat(Enumerable.Repeat(piece, times));

    private string X(string text) => HoconWriter.Write(_files.Load(text).GetChildObject("x"));
}
