using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

public sealed class UnitsTests
{
    [Theory]
    [InlineData("on|true|yes|True|YES| On ", true)]
    [InlineData("off|false|no|False|OFF", false)]
    [InlineData("|1|enabled|of", null)]
    public void Booleans_have_six_words(string texts, bool? expected) => Assert.All(
        texts.Split('|'), text => Assert.Equal(expected, Units.TryBoolean(text, out var on) ? on : null));

    [Theory]
    [InlineData("90s|90 sec|1.5 minutes|1m30s|1 min 30 s|00:01:30|9e4 ms|90000000us|9e10 nanos", 90d)]
    [InlineData("90S|1.5 Minutes|1.5 MIN|1m30S|90000 MS", 90d)]
    [InlineData("1d|1 day|24 hours|24:00:00|1.00:00:00|1440m", 86_400d)]
    [InlineData("2 weeks|2w|1 week 7 d", 1_209_600d), InlineData("0|0 s| 0 ", 0d)]
    [InlineData("|5|s|-1s|1,5s|1m30|1 000 ms|1.2.3s|5 M|00:30|1e28d|1e99s|10001d", null)]
    public void Durations_need_a_unit(string texts, double? seconds) => Assert.All(
        texts.Split('|'),
        text => Assert.Equal(seconds, Units.TryDuration(text, out var t) ? t.Value.TotalSeconds : null));

    [Theory]
    [InlineData("1M|1m|1Mi|1 MiB|1 mebibyte|1024k|1024 Ki|1048576|1048576 bytes", 1L << 20)]
    [InlineData("1MB|1 megabyte|1000 kB|0.001 GB|1e6", 1_000_000L)]
    [InlineData("1 MIB|1 mib|1 Mebibyte|1024 KIBIBYTES|1048576 Bytes", 1L << 20)]
    [InlineData("0.1 KiB|.1k", 102L)]
    [InlineData("1E|1 EiB|1024 pebibytes", 1L << 60)]
    [InlineData("|M|-1|0.3 B|1.500|1,000|1 000|1 Mb|1 KB|8 EiB|1e28 EB", null)]
    public void Sizes_have_powers_of_two_or_ten(string texts, long? expected) => Assert.All(
        texts.Split('|'), text => Assert.Equal(expected, Units.TryBytes(text, out var n) ? n : null));

    [Theory]
    [InlineData("500000|5e5|500000.0", 500_000)]
    [InlineData("500.000|500,000|500 000|500k|1.5", null)]
    public void Whole_numbers_have_no_groups(string texts, int? expected) => Assert.All(
        texts.Split('|'), text => Assert.Equal(expected, Units.TryWhole(text, out var n) ? n : null));
}
