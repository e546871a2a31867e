using Akka.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Hosting;

namespace Wallets;

/// <summary>RaftAkka with the template's logger and transport.</summary>
internal sealed class TemplateBackend(string data, string servers, string address)
    : RaftBackend(data, servers, address)
{
    private readonly Action<RaftClusterOptions> _configure = options =>
    {
        options.DataDirectory = data;
        options.Address = address;
        options.Servers.Add(servers);
        options.UseRaftTransport = true;
    };

    public override void AddTo(AkkaConfigurationBuilder akka) => akka
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>())
        .WithRaftCluster(_configure);
}
