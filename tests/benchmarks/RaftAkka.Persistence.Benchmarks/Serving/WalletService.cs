using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Persistence.Benchmarks.Serving;

/// <summary>The running copies of the service in <c>tests/campaigns/wallets</c>, and calls to them.</summary>
internal sealed class WalletService : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly DeploySetup _setup;
    private readonly NodeGroup _copies = new();
    private readonly TimeSpan _began = DeployClock.Now;

    /// <summary>Starts a copy on each host.</summary>
    public WalletService(DeploySetup setup, int release = 1)
    {
        _setup = setup;

        // ASP.NET Core watches all files below its content root, by default also the data and logs.
        var root = Directory.CreateDirectory(Path.Combine(setup.Folder, "content")).FullName;
        for (var copy = 0; copy < setup.Hosts.Count; copy++)
        {
            string[] command =
                [.. setup.CommandOf(copy, release), "--Jobs", "false", "--contentRoot", root];
            _copies.Start(copy, new(command) { Log = Path.Combine(setup.Folder, $"copy-{copy}.log") });
        }
    }

    public TimeSpan Age => DeployClock.Now - _began;

    public int[] Processes => [.. _copies.Processes.Select(copy => copy.Id)];

    public async Task WaitUntilReadyAsync()
    {
        foreach (var copy in _copies.Nodes)
        {
            while (!await IsReadyAsync(copy))
            {
                if (Age > StartTimeout || !_copies.IsRunning(copy))
                    throw new InvalidOperationException(
                        $"Copy {copy} has not become ready. Its log is in {_setup.Folder}.");

                await Task.Delay(PollInterval);
            }
        }
    }

    /// <summary>Sends a deposit. The requests go to the copies in turn, and a failed one throws.</summary>
    public async Task<AcknowledgedDeposit> DepositAsync(string wallet, long request)
    {
        using var response = await _http.PostAsJsonAsync(
            UrlOf((int)(request % _setup.Hosts.Count), "/deposits"), new { wallet, request, cents = 100 });
        var receipt = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Receipt>();
        return new(wallet, request, receipt!.Number);
    }

    /// <summary>The requests of a wallet's events, from the journal.</summary>
    public async Task<long[]> ReadAsync(string wallet)
    {
        var events = await _http.GetFromJsonAsync<StoredDeposit[]>(UrlOf(0, $"/wallets/{wallet}/events"));
        return [.. events!.Select(stored => stored.Request)];
    }

    /// <summary>Kills the copies.</summary>
    public void Dispose()
    {
        _copies.Dispose();
        _http.Dispose();
    }

    private async Task<bool> IsReadyAsync(int copy)
    {
        try
        {
            using var response = await _http.GetAsync(UrlOf(copy, "/ready"));
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private Uri UrlOf(int copy, string path) => new($"http://{_setup.Hosts[copy].Http}{path}");

    private sealed record Receipt(int Number);
}
