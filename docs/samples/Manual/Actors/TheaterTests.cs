using System.Diagnostics;
using Theater;
using Xunit;

namespace Manual;

public sealed class TheaterTests
{
    [Fact]
    public async Task The_sample_keeps_its_reservations_in_order_and_exits_with_0()
    {
        using var sample = Process.Start(new ProcessStartInfo("dotnet", [typeof(Seats).Assembly.Location])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var output = Task.WhenAll(
            sample.StandardOutput.ReadToEndAsync(), sample.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var kill = limit.Token.Register(sample.Kill);

        await sample.WaitForExitAsync();

        Assert.True(sample.ExitCode == 0, string.Concat(await output));
    }
}
