using System.Diagnostics;
using Theater;
using Xunit;

namespace Manual;

[Needs(Need.Processes)]
public sealed class TheaterTests
{
    [Fact]
    public async Task The_sample_keeps_its_reservations_in_order_and_exits_with_0()
    {
        // This folder lacks the libraries that ASP.NET Core has, so the sample needs this project's runtime.
        var own = Path.Combine(AppContext.BaseDirectory, "Manual");
        string[] arguments =
        [
            "exec", "--runtimeconfig", $"{own}.runtimeconfig.json", "--depsfile", $"{own}.deps.json",
            typeof(Seats).Assembly.Location,
        ];
        using var sample = Process.Start(new ProcessStartInfo("dotnet", arguments)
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
