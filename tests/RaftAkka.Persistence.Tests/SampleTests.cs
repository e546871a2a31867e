using System.Diagnostics;
using System.Reflection;

namespace RaftAkka.Persistence.Tests;

[Needs(Need.Processes | Need.LongRun)]
public sealed class SampleTests
{
    [Fact]
    public async Task The_sample_recovers_and_projects_after_a_kill_and_exits_with_0()
    {
        var program = typeof(SampleTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(data => data.Key == "EventSourcing").Value!;
        using var sample = Process.Start(new ProcessStartInfo("dotnet", [program])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

        // The sample's own time limits end it.
        var output = await Task.WhenAll(
            sample.StandardOutput.ReadToEndAsync(), sample.StandardError.ReadToEndAsync());
        await sample.WaitForExitAsync();

        Assert.True(sample.ExitCode == 0, string.Concat(output));
        Assert.Contains("n2 has recovered a balance of 1275", output[0]);
        Assert.Contains("n3 has projected 5050", output[0]);
    }
}
