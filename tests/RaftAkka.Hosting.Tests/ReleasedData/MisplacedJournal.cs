using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A journal that lies in an application's directory itself, and not in its folder there.</summary>
internal static class MisplacedJournal
{
    public static async Task AssertIsRefusedAsync(string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddPatientAkka(
            "shop", akka => akka.WithRaftCluster(options => options.DataDirectory = directory));
        using var host = builder.Build();

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.Contains("move its files and folders into", refusal.Message, StringComparison.Ordinal);
    }
}
