using RaftAkka.Tool.Node;

namespace RaftAkka.Tool.Tests;

public sealed class NativeHeapLimitTests
{
    [Theory]
    [InlineData("DOTNET_GCHeapHardLimit", "0x10000000", 256UL << 20)]
    [InlineData("DOTNET_GCHeapHardLimit", "10000000", 256UL << 20)]
    [InlineData("COMPlus_GCHeapHardLimit", "0X200000000", 8UL << 30)]
    [InlineData("DOTNET_GCHeapHardLimit", "0", null)]
    [InlineData("DOTNET_GCHeapHardLimit", "much", null)]
    [InlineData("DOTNET_Other", "10000000", null)]
    public void A_limit_is_hexadecimal_with_or_without_0x(string variable, string text, ulong? expected)
    {
        var limit = NativeHeapLimit.Read("GCHeapHardLimit", name => name == variable ? text : null);

        Assert.Equal(expected, limit);
    }
}
