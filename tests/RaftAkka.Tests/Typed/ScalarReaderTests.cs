using System.Globalization;
using System.Text;
using System.Text.Json;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>The quick readers accept only what the whole check accepts, and read the same value.</summary>
public sealed class ScalarReaderTests
{
    private const string Marks = "0123456789-+.:EeTZ L";

    private static readonly Func<Random, object>[] Makers =
    [
        random => (byte)random.Next(), random => (sbyte)random.Next(), random => (short)random.Next(),
        random => (ushort)random.Next(), random => random.Next(-9, 99), random => (uint)random.NextInt64(),
        random => random.NextInt64(long.MinValue, long.MaxValue), random => (ulong)random.NextInt64() * 2,
        random => random.Next(2) == 0, random => Marks[random.Next(Marks.Length)],
        random => new Guid(random.GetItems<byte>([0, 0x1E, 0xAB], 16)),
        random => new TimeSpan(random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(60)),
        random => new DateTime(TicksOf(random), (DateTimeKind)random.Next(3)),
        random => new DateTimeOffset(TicksOf(random), TimeSpan.FromMinutes(random.Next(-840, 841))),
        random => DoubleOf(random),
    ];

    [Fact]
    public void A_scalar_and_its_changed_text_read_as_with_the_whole_check()
    {
        var random = new Random(1);
        for (var count = Sweep.Of(1_000_000, part: 6000); count > 0; count--)
        {
            var value = Makers[count % Makers.Length](random);
            var scalar = Scalar.Of(value.GetType())!;
            var text = scalar.Format(value);
            var at = random.Next(text.Length);

            Assert.True(IsReadQuickly(scalar, text) || text.EndsWith('L'), text);
            IsReadQuickly(scalar, text.Remove(at, 1));
            IsReadQuickly(scalar, text.Insert(at + random.Next(2), $"{Marks[random.Next(Marks.Length)]}"));
            IsReadQuickly(scalar, text.Remove(at, 1).Insert(at, $"{Marks[random.Next(Marks.Length)]}"));
        }
    }

    // These texts lead to the same double or its neighbour, and a decimal or a long may have stored them.
    [Fact]
    public void A_double_refuses_the_digits_that_it_would_not_give_back()
    {
        var (random, scalar) = (new Random(2), Scalar.Of(typeof(double))!);
        for (var count = Sweep.Of(3_000_000, part: 10_000); count > 0; count--)
        {
            var value = DoubleOf(random);
            var text = scalar.Format(value);
            var last = text.Split('E')[0].Length - 1;

            Assert.True(IsReadQuickly(scalar, text), text);
            IsReadQuickly(scalar, text.Remove(last, 1).Insert(last, $"{random.Next(10)}"));
            IsReadQuickly(scalar, value.ToString($"G{random.Next(14, 19)}", CultureInfo.InvariantCulture));
        }
    }

    [Theory]
    [InlineData("[0.5,0.1000000000000000001]"), InlineData("[9007199254740993]"), InlineData("[1E+400]")]
    [InlineData("""[1,"007"]"""), InlineData("[1,null]"), InlineData("[1,[2]]"), InlineData("[1,true]")]
    public void A_list_of_doubles_refuses_an_item_that_it_cannot_hold(string json) =>
        Assert.Throws<JsonException>(() => Read<List<double>>(json));

    [Theory]
    [InlineData("1.50", 1.5), InlineData("100.00", 100), InlineData("-0.0", -0.0), InlineData("15E-1", 1.5)]
    [InlineData("0.0000001", 1E-07), InlineData("12345678901234568", 12345678901234568d)]
    public void A_double_reads_its_digits_in_the_spelling_of_another_type(string text, double expected) =>
        Assert.Equal(
            BitConverter.DoubleToInt64Bits(expected),
            BitConverter.DoubleToInt64Bits(Assert.Single(Read<double[]>($"[{text}]"))));

    [Fact]
    public void A_list_goes_on_after_an_item_that_needs_the_whole_check()
    {
        Assert.Equal([1, 2.5, 3], Read<double[]>("[1,2.5000000000000000000000,3]"));
        Assert.Equal(["a", null, "1"], Read<List<string?>>("""["a",null,1]"""));
        Assert.Equal([1, null], Read<List<int?>>("[1,null]"));
    }

    [Fact]
    public void A_set_refuses_equal_items() => Assert.Contains(
        "would drop equal items", Assert.Throws<JsonException>(() => Read<HashSet<int>>("[1,1]")).Message);

    private static T Read<T>(string json) => Trips.Receive<T>(Encoding.UTF8.GetBytes(json + Trips.End));

    // The text is tried as a string, and as a number if JSON allows that.
    private static bool IsReadQuickly(Scalar scalar, string text)
    {
        var isNumber = text is [>= '1' and <= '9', ..] && text.All(char.IsAsciiDigit);
        if (isNumber) Compare(scalar, text, text);
        return Compare(scalar, text, $"\"{text}\"");
    }

    private static bool Compare(Scalar scalar, string text, string token)
    {
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(token));
        json.Read();
        if (ScalarReader.For(scalar.Type)!.TryRead(in json) is not { } quick) return false;

        object? whole = null;
        Assert.True(Record.Exception(() => whole = scalar.Read(text, ReadRules.Present)) is null, token);
        Assert.True(scalar.AreSame(whole!, quick), token);
        return true;
    }

    private static long TicksOf(Random random) =>
        random.NextInt64(new DateTime(2, 1, 2).Ticks, new DateTime(9998, 12, 30).Ticks);

    private static double DoubleOf(Random random) => random.Next(6) switch
    {
        0 => BitConverter.Int64BitsToDouble(random.NextInt64(long.MinValue, long.MaxValue)),
        1 => Math.Round((random.NextDouble() * 2000) - 1000, random.Next(15)),
        2 => Math.ScaleB(1, random.Next(-1074, 1024)),
        3 => random.NextInt64() >> random.Next(30),
        4 => double.Parse($"{random.Next(100)}E{random.Next(-40, 40)}", CultureInfo.InvariantCulture),
        _ => random.NextDouble() * Math.Pow(10, random.Next(-20, 20)),
    };
}
