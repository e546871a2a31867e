using System.Net;
using RaftAkka.Hosting.Health;
using RaftAkka.Hosts;
using RaftAkka.Tool.Http;
using RaftAkka.Tool.Live;
using RaftAkka.Tool.Tests.Live;
using RaftAkka.Tool.Up;

using static RaftAkka.Testing.Checkout;

namespace RaftAkka.Tool.Tests.Released;

/// <summary>This build has the last release's names. A new name needs no entry until its release.</summary>
public sealed class ReleasedNamesTests
{
    private const string Route = "route ";

    private static readonly string[] Lines = File.ReadAllLines(PathOf("tests/compatibility/names.txt"));

    [Fact]
    public void Every_released_name_still_exists()
    {
        var current = CurrentNames.All().Distinct().Order(StringComparer.Ordinal).ToList();

        // add-release.sh merges this file into the list.
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, "new-names.txt"), current.Except(Lines));

        var lost = Lines.Where(line => !line.StartsWith('#') && !IsRoute(line)).Except(current)
            .Where(line => !current.Exists(present => RequiresLess(present, line))).ToList();
        Assert.True(
            lost.Count == 0,
            "This build lacks released names. Keep them, or remove them from names.txt and give the upgrade "
            + $"step in the changelog:\n{string.Join('\n', lost)}");
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Every_released_route_still_answers()
    {
        var address = new IPEndPoint(IPAddress.Loopback, FreePorts.Find(1)[0]);
        var cluster = Task.FromResult(Observed.Cluster(commit: 1, term: 1, "n1"));
        var feed = new LiveFeed(new(new("orders"), new("n1")), () => cluster, TimeProvider.System);
        using var system = TimerlessSystem.Create("routes");
        var failed = new GroupHealth(RaftHost.Of(system), new("raft"))
        {
            Name = "n1",
            Failure = () => new IOException(),
            IsStopped = () => false,
        };
        using var metrics = HttpEndpoint.CollectMetrics();
        await using var endpoint = await HttpEndpoint.StartAsync([address], metrics, failed, feed);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.Timeout = Patience.Limit;

        Assert.False(await ExistsAsync("/other"));

        // RaftAkka.Etcd.Tests asks for the routes of the etcd endpoint.
        foreach (var route in Lines.Where(line => line.StartsWith($"{Route}/", StringComparison.Ordinal)))
            Assert.True(await ExistsAsync(route[Route.Length..]), $"This build lacks the released {route}.");

        async Task<bool> ExistsAsync(string path)
        {
            using var response = await http.GetAsync(
                new Uri($"http://{address}{path}"), HttpCompletionOption.ResponseHeadersRead);
            return response.StatusCode is HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable;
        }
    }

    // A script that gives the options which a release required still works if one has become optional.
    private static bool RequiresLess(string present, string released)
    {
        var (now, then) = (present.Split(" --"), released.Split(" --"));
        return present.StartsWith("command ", StringComparison.Ordinal) && now[0] == then[0]
            && now.All(then.Contains);
    }

    private static bool IsRoute(string line) => line.StartsWith(Route, StringComparison.Ordinal);
}
