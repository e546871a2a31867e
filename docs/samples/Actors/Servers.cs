using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Leadership;

namespace Theater;

/// <summary>Three servers with real ports and disks. In production, each host is a process.</summary>
internal sealed class Servers : IAsyncDisposable
{
    private static readonly string[] Ids = ["n1", "n2", "n3"];

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("theater-");
    private readonly Dictionary<string, IHost> _hosts = [];

    public async Task StartAsync()
    {
        // Each port stays taken until its server starts.
        var ports = Ids.ToDictionary(id => id, TakeFreePort);
        foreach (var id in Ids)
        {
            var builder = Host.CreateEmptyApplicationBuilder(settings: null);
            builder.Services.AddRaft(raft =>
            {
                raft.ConfigFile = Path.Combine(AppContext.BaseDirectory, "hocon", "server.conf");
                raft.Server = id;
                raft.DataDirectory = Path.Combine(_data.FullName, id);
                raft.StateMachine = () => new Seats();
            });
            _hosts[id] = builder.Build();
            ports[id].Dispose();
            await _hosts[id].StartAsync();
        }
    }

    public async Task<string> FindLeaderAsync() =>
        await _hosts.Values.First().Services.GetRequiredService<ILeadership>().ChangesAsync()
            .Select(change => $"{change.Leader}").FirstAsync(_hosts.ContainsKey);

    public async Task StopAsync(string id)
    {
        using var host = _hosts[id];
        _hosts.Remove(id);
        await host.StopAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hosts.Keys.ToList().Select(StopAsync));
        _data.Delete(recursive: true);
    }

    private static Socket TakeFreePort(string id)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Environment.SetEnvironmentVariable($"THEATER_{id.ToUpperInvariant()}", $"{socket.LocalEndPoint}");
        return socket;
    }
}
