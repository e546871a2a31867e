using RaftAkka.Testing.Harness;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>A machine with an address, a disk and an instance, which it restarts as systemd does.</summary>
internal sealed class ShopMachine(int index) : IDisposable
{
    // As in deploy/application.service.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(90);

    private readonly Lock _lock = new();
    private ChildProcess? _process;

    public int Index => index;

    public string Name => $"shop{index + 1}";

    public string Host => $"127.0.0.{index + 11}";

    public string RaftAddress => $"{Host}:4051";

    public string HttpAddress => $"{Host}:8080";

    /// <summary>The port of 127.0.0.1 on which it shows the reasons of its health.</summary>
    public int PrivatePort => 5101 + index;

    /// <summary>The folder with its settings and certificates.</summary>
    public string Etc => Path.GetFullPath($"{Name}/etc");

    public string Disk => Path.GetFullPath($"{Name}/disk");

    public string Data => Path.Combine(Disk, "shop");

    /// <summary>The environment of its next start, in addition to that of all machines.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>When its process began; null from the moment at which it is told to end.</summary>
    public DateTime? Started { get; private set; }

    public void Start(string[] command)
    {
        lock (_lock)
        {
            _process = new ChildProcess(new(command) { Log = Path.GetFullPath($"{Name}.log") });
            Started = DateTime.UtcNow;
        }
    }

    /// <summary>Restarts a process that has ended by itself, and returns its status, or null.</summary>
    public int? RestartIfEnded()
    {
        lock (_lock)
        {
            if (Started is null || _process?.ExitCode is not { } status) return null;

            _process.Dispose();
            Start(_process.Launch.Command);
            return status;
        }
    }

    public async Task StopAsync()
    {
        if (await EndAsync("TERM", process => process.StopAsync(StopTimeout)) is not 0 and var status)
            throw new StepFailedException($"After SIGTERM, {Name} has ended with the status {status}.");
    }

    public Task KillAsync() => EndAsync("KILL", process => process.KillAsync());

    public void Dispose()
    {
        lock (_lock)
        {
            Started = null;
            _process?.Dispose();
        }
    }

    private async Task<int> EndAsync(string signal, Func<ChildProcess, Task<Ended>> end)
    {
        lock (_lock) Started = null;
        Say($"$ kill -{signal} {Name}");
        using var process = _process!;
        return (await end(process)).Status;
    }
}
