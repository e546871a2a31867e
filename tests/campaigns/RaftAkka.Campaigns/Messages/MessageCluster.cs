using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns.Messages;

internal sealed record CourierState(int Taken, int Misplaced);

/// <summary>Three copies of the service with its couriers and archives, and with default settings.</summary>
internal sealed class MessageCluster : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    // Otherwise ASP.NET Core watches each write below the content root, where the data is.
    private static readonly string[] Variables =
        ["Jobs=false", "DOTNET_hostBuilder__reloadConfigOnChange=false"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly DeploySetup _setup;
    private readonly ServiceCopies _copies;
    private int _calls;

    /// <param name="folder">The folder for the data and the logs.</param>
    /// <param name="variables">Further variables of each copy.</param>
    /// <param name="hocon">Settings that differ from the defaults.</param>
    public MessageCluster(string folder, string[] variables, string? hocon)
    {
        var hosts = DeploySetup.OnLoopback().Take(DeploySetup.Servers)
            .Select(host => host with { Prefix = ["env", .. Variables, .. variables] });
        _setup = new DeploySetup(folder, [.. hosts]) { Downgrades = true, Hocon = hocon };
        _copies = new(_setup);
    }

    public static int[] All { get; } = [.. Enumerable.Range(0, DeploySetup.Servers)];

    /// <summary>The part of the service that the copies add at their start.</summary>
    public string Part { get; set; } = "couriers";

    /// <summary>The copies that have ended by themselves.</summary>
    public IEnumerable<string> Losses => _copies.Running.Where(process => !process.Child.IsRunning)
        .Select(process => $"copy {process.Copy} has ended with {process.Child.ExitCode}");

    /// <summary>The most memory that each running copy has had resident since its start.</summary>
    public string PeakMemory => string.Join(", ", _copies.Running.Where(process => process.Child.IsRunning)
        .Select(process => process.Child.Measure(child => child.PeakWorkingSet64) >> 20)) + " MiB";

    public static void Say(string text) => Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} {text}");

    /// <summary>Starts copies, and waits until all three are ready and up.</summary>
    public async Task StartAsync(int release, params int[] copies)
    {
        foreach (var copy in copies) _copies.Start(copy, release, Part);
        await using var balancer =
            new ReadinessBalancer([.. _setup.Hosts.Select(host => host.Http)], _setup.PollInterval);
        await Within.Eventually(
            "all copies are ready", () => balancer.AreReady(_copies.Running, TimeSpan.Zero), StartTimeout);
        await Within.Eventually(
            "all members are up", () => Task.WhenAll(All.Select(copy => GetAsync<string[]>("members", copy))),
            views => views.All(members => members.Length == All.Length), StartTimeout);
    }

    public string DataOf(int copy) => Path.Combine(_setup.Folder, $"data-{copy}");

    /// <summary>Counts the lines with a text in the logs of the running copies.</summary>
    public int CountLogged(string text) =>
        _copies.Running.Sum(process => process.Child.Out.AsSpan().Count(text));

    /// <summary>Runs a verb of <c>raftakka-journal</c>, and returns its output.</summary>
    public async Task<string> RunVerbAsync(params string[] words)
    {
        string[] target = ["--seed", _setup.Hosts[0].Cluster, "--cluster", "wallets"];
        var launch = new Launch([await JournalCluster.ToolAsync(), .. words, .. target]);
        return await Task.Run(() => ChildProcess.RunChecked(launch));
    }

    public Task StopAsync(int copy) => _copies.StopAsync(copy);

    public void Kill(int copy) => _copies.Kill(copy);

    public void KillAll() => _copies.Kill(All);

    /// <summary>Sends a command to one copy, or else the next. Its key is also its user.</summary>
    public async Task PostAsync(string path, object? body = null, string? key = null, int? copy = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, UriOf(path, copy));
        request.Content = JsonContent.Create(body);
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
            request.Headers.Add(DeploySetup.UserHeader, key);
        }

        await SendAsync<int>(request);
    }

    /// <summary>Lets the provider of each copy answer its slow calls at an interval.</summary>
    public async Task AnswerSlowCallsAsync(TimeSpan interval, Task until)
    {
        while (await until.OutlastsAsync(interval))
            foreach (var copy in All)
                (await _http.PostAsync(UriOf("provider/answer", copy), content: null))
                    .EnsureSuccessStatusCode().Dispose();
    }

    /// <summary>Asks one copy, or else the next.</summary>
    public async Task<T> GetAsync<T>(string path, int? copy = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, UriOf(path, copy));
        return await SendAsync<T>(request);
    }

    /// <summary>Waits for so many parcels of a kind, and returns their delays in seconds.</summary>
    /// <returns>Fewer, if the time is up first.</returns>
    public async Task<double[]> AwaitDelaysAsync(string kind, int count, TimeSpan limit)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var end = DeployClock.Now + limit; ; await timer.WaitForNextTickAsync())
        {
            var parts = await Task.WhenAll(All.Select(copy => GetAsync<double[]>($"delays/{kind}", copy)));
            double[] delays = [.. parts.SelectMany(part => part)];
            if (delays.Length >= count || DeployClock.Now >= end) return delays;
        }
    }

    public void Dispose()
    {
        _copies.Dispose();
        _http.Dispose();
    }

    private Uri UriOf(string path, int? copy) =>
        new($"http://{_setup.Hosts[copy ?? Interlocked.Increment(ref _calls) % All.Length].Http}/{path}");

    private async Task<T> SendAsync<T>(HttpRequestMessage request)
    {
        using var response = await _http.SendAsync(request);
        return response.IsSuccessStatusCode
            ? (await response.Content.ReadFromJsonAsync<T>())!
            : throw new HttpRequestException(
                $"{request.RequestUri?.AbsolutePath}: {await response.Content.ReadAsStringAsync()}");
    }
}
