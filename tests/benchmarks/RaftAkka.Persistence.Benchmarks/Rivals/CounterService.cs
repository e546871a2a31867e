using System.Net;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>
/// Three instances of the service in <c>tests/benchmarks/rivals</c>, and their database if any.
/// </summary>
internal sealed class CounterService : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly TempFolder _folder = new();
    private readonly ReplicatedPostgres _postgres = new();
    private readonly NodeGroup _instances = new();
    private readonly string _secret = Secrets.New();
    private readonly IPEndPoint[] _ports =
        [.. FreePorts.Find(6).Select(port => new IPEndPoint(IPAddress.Loopback, port))];

    /// <summary>Null before the start.</summary>
    public Contender? Contender { get; private set; }

    public IPEndPoint[] Addresses => _ports[..3];

    /// <summary>The addresses of Raft's servers.</summary>
    public string[] Servers => [.. _ports.Skip(3).Select(port => $"{port}")];

    public int[] Processes => [.. _instances.Processes.Select(one => one.Id), .. _postgres.Processes];

    /// <summary>The last lines of each instance's log.</summary>
    public IEnumerable<string> LogEnds =>
        _instances.Nodes.SelectMany(number => File.ReadLines(LogOf(number)).TakeLast(20));

    public async Task StartAsync(Contender contender)
    {
        Contender = contender;
        if (contender.NeedsPostgres) await _postgres.StartAsync();

        for (var number = 0; number < Addresses.Length; number++) Start(number, contender);
        foreach (var address in Addresses) await AwaitReadyAsync(address);
    }

    /// <summary>Stops one instance gracefully, and starts another build with its data.</summary>
    public async Task ReplaceAsync(int number, Contender contender)
    {
        await _instances[number].StopAsync(StartTimeout);
        Start(number, contender);
        await AwaitReadyAsync(Addresses[number]);
    }

    /// <summary>Stops all instances gracefully. Another start finds their data.</summary>
    public Task StopAsync() => Task.WhenAll(_instances.Processes.Select(one => one.StopAsync(StartTimeout)));

    public async Task<string[]> ListTuningsAsync() =>
        (await _http.GetFromJsonAsync<string[]>($"http://{Addresses[0]}/tunings"))!;

    public async Task TuneAsync(int tuning)
    {
        foreach (var address in Addresses)
        {
            using var response = await _http.PutAsync(new Uri($"http://{address}/tunings/{tuning}"), null);
            response.EnsureSuccessStatusCode();
        }
    }

    /// <summary>What the instances have allocated, and how long their collectors have paused them.</summary>
    public async Task<(double Kilobytes, double PausedMs)> ReadHeapsAsync()
    {
        var heaps = await Task.WhenAll(
            Addresses.Select(address => _http.GetFromJsonAsync<double[]>($"http://{address}/heap")));
        return (heaps.Sum(heap => heap![0]), heaps.Sum(heap => heap![1]));
    }

    public void Dispose()
    {
        _instances.Dispose();
        _postgres.Dispose();
        _http.Dispose();
        _folder.Dispose();
    }

    private void Start(int number, Contender contender)
    {
        // ASP.NET Core watches all files below its content root, by default also the data and logs.
        var root = Directory.CreateDirectory(_folder["content"]).FullName;
        var storage = contender.NeedsPostgres ? ["--Postgres", _postgres.ConnectionString] : RaftOf(number);
        string[] command =
        [
            "dotnet", contender.Program, "--Contender", contender.Name,
            "--urls", $"http://{Addresses[number]}", "--contentRoot", root, .. storage,
        ];

        // As in the template's files for deployments.
        var launch = new Launch(command) { Log = LogOf(number), Variables = { ["MALLOC_ARENA_MAX"] = "2" } };
        if (contender.HasSecret) launch.Variables["RaftCluster__Secret"] = _secret;
        _instances.Start(number, launch);
    }

    private Task<bool> AwaitReadyAsync(IPEndPoint address) => Within.Eventually(
        $"{address} is ready", () => IsReadyAsync(address), isReady => isReady, StartTimeout);

    private string LogOf(int number) => _folder[$"{number}.log"];

    private string[] RaftOf(int number) =>
    [
        "--RaftCluster:DataDirectory", _folder[$"data-{number}"],
        "--RaftCluster:Address", $"{_ports[3 + number]}",
        "--RaftCluster:Servers", string.Join(',', Servers),
    ];

    private async Task<bool> IsReadyAsync(IPEndPoint address)
    {
        if (!_instances.Nodes.All(_instances.IsRunning))
            throw new InvalidOperationException("An instance has ended during its start.");

        try
        {
            using var response = await _http.GetAsync(new Uri($"http://{address}/ready"));
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
