using System.Globalization;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Tool.Up;

namespace RaftAkka.Hosting.Tests;

/// <summary>Three servers in applications of their own, whose state machine throws if a query is not a number.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ThrowingQueryTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-throwing-").FullName;
    private readonly string[] _addresses = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];

    private readonly List<IHost> _hosts = [];

    public void Dispose()
    {
        foreach (var host in _hosts) host.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_query_that_throws_fails_its_caller_and_stops_no_server()
    {
        _hosts.AddRange(Enumerable.Range(0, 3).Select(Host));
        foreach (var host in _hosts) await host.StartAsync();
        var client = _hosts[0].Services.GetRequiredService<RaftClient>();
        Assert.Equal("1", Text(await client.ExecuteAsync("one"u8.ToArray())));

        // Stale ones go from server to server.
        foreach (var consistency in (ReadConsistency[])[ReadConsistency.Linearizable, .. Enumerable.Repeat(ReadConsistency.Stale, 6)])
        {
            var good = client.QueryAsync("41"u8.ToArray(), consistency);
            var failure = await Assert.ThrowsAsync<QueryFailedException>(
                () => client.QueryAsync("not a number"u8.ToArray(), consistency));
            Assert.True(failure.IsFinal);
            Assert.Contains("FormatException: The input string 'not a number'", failure.Message, StringComparison.Ordinal);
            Assert.Equal("42", Text(await good));
        }

        var status = await client.StatusAsync(Patience.Limit);
        Assert.All(status.Servers, server => Assert.True(server.IsReachable));
        Assert.Equal("2", Text(await client.ExecuteAsync("two"u8.ToArray())));
        foreach (var host in _hosts) await host.StopAsync();
    }

    private IHost Host(int number)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddPatience().AddRaft(options =>
        {
            options.Cluster = "throwing";
            options.Server = $"n{number + 1}";
            for (var n = 0; n < 3; n++) options.Members[$"n{n + 1}"] = _addresses[n];
            options.DataDirectory = Path.Combine(_directory, $"n{number + 1}");
            options.StateMachine = () => new Counter();
            options.Tune = Patience.ForServer;
        });
        builder.Services.Configure<RaftClientOptions>(
            options => options.Tune = settings => Patience.ForClient(settings) with { ReadFrom = ReadFrom.Any });
        return builder.Build();
    }

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private sealed class Counter : IStateMachine
    {
        private int _commands;

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => Encoding.UTF8.GetBytes($"{++_commands}");

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
            Encoding.UTF8.GetBytes($"{int.Parse(Encoding.UTF8.GetString(query.Span), CultureInfo.InvariantCulture) + 1}");

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
