using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using RaftAkka.Campaigns.Year.Checking;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Running;

/// <summary>
/// The monitoring, which asks each instance for its health every 2 s. Once no check of a process is
/// unhealthy, each problem is a fault, unless the step has said that it causes that problem.
/// </summary>
internal sealed partial class HealthWatch : IAsyncDisposable
{
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(15) };

    private readonly ConcurrentDictionary<ShopMachine, HealthPoll> _last = new();
    private readonly ConcurrentQueue<string> _excuses = new();
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly CancellationTokenSource _end = new();
    private readonly ShopMachine[] _machines;
    private readonly Task _polls;

    public HealthWatch(ShopMachine[] machines)
    {
        _machines = machines;
        _polls = Task.WhenAll(machines.Select(WatchAsync));
    }

    /// <summary>Until the end of the step, problems with these texts are no faults.</summary>
    public void Excuse(params string[] texts)
    {
        foreach (var text in texts) _excuses.Enqueue(text);
    }

    /// <summary>Whether the instance's last answer names a problem with that text.</summary>
    public bool Reports(ShopMachine machine, string text) =>
        _last.GetValueOrDefault(machine)?.Problems.Any(problem => problem.Names(text)) == true;

    public Task AwaitProblemAsync(ShopMachine machine, string text) =>
        UntilAsync($"{machine.Name} reports '{text}'", () => Reports(machine, text));

    /// <summary>Waits until all checks of all running instances are healthy.</summary>
    public Task AwaitHealthyAsync()
    {
        var now = DateTime.UtcNow;
        return UntilAsync("all are healthy", () => _machines.Where(machine => machine.Started is not null)
            .All(machine => _last.GetValueOrDefault(machine) is { Problems: [] } poll && poll.Began > now));
    }

    public void EndExcuses() => _excuses.Clear();

    /// <summary>The faults since the last call.</summary>
    public List<string> TakeFaults()
    {
        List<string> faults = [];
        while (_faults.TryDequeue(out var fault)) faults.Add(fault);
        return faults;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _polls;
        _end.Dispose();
        _http.Dispose();
    }

    private static string WithoutNumbers(HealthProblem problem) => Numbers().Replace($"{problem}", "");

    [GeneratedRegex(@"\d+")]
    private static partial Regex Numbers();

    private async Task WatchAsync(ShopMachine machine)
    {
        DateTime? readyProcess = null;
        string[] printed = [];
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (await timer.WaitForNextTickAsync() && !_end.IsCancellationRequested)
        {
            if (machine.RestartIfEnded() is { } status)
                Judge(machine, new("the process", "restarted", $"It has ended with the status {status}."));
            if (machine.Started is not { } process) continue;

            var poll = await PollAsync(machine);
            if (machine.Started != process) continue;

            _last[machine] = poll;
            if (poll.IsReady) readyProcess = process;
            if (readyProcess != process) continue;

            foreach (var problem in poll.Problems.Where(one => !printed.Contains(WithoutNumbers(one))))
                Judge(machine, problem);
            if (poll.Problems is [] && printed is not []) Say($"health of {machine.Name}: healthy");
            printed = [.. poll.Problems.Select(WithoutNumbers)];
        }
    }

    private void Judge(ShopMachine machine, HealthProblem problem)
    {
        var text = $"health of {machine.Name}: {problem}";
        var isExcused = problem.IsExplainedBy(_excuses);
        if (!isExcused) _faults.Enqueue($"The step gives no cause for the {text}");
        Say(isExcused ? text : $"UNEXPECTED {text}");
    }

    private async Task<HealthPoll> PollAsync(ShopMachine machine)
    {
        var began = DateTime.UtcNow;
        try
        {
            using var response = await AskAsync(machine);
            var checks = (await response.Content.ReadFromJsonAsync<Dictionary<string, ShownCheck>>())!;
            HealthProblem[] problems =
            [
                .. checks.Where(check => check.Value.Status != "Healthy")
                    .Select(one => new HealthProblem(one.Key, one.Value.Status, $"{one.Value.Description}")),
            ];
            return new(began, IsReady: checks.Values.All(check => check.Status != "Unhealthy"), problems);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return new(began, IsReady: false, [new("the process", "silent", e.Message)]);
        }
    }

    // The first release has the packages of 0.8.0, whose template served the reasons itself.
    private async Task<HttpResponseMessage> AskAsync(ShopMachine machine)
    {
        var origin = $"http://127.0.0.1:{machine.PrivatePort}";
        var response = await _http.GetAsync(new Uri($"{origin}/raft/health"));
        if (response.StatusCode != HttpStatusCode.NotFound) return response;

        response.Dispose();
        return await _http.GetAsync(new Uri($"{origin}/health"));
    }

    private sealed record ShownCheck(string Status, string? Description);

    private sealed record HealthPoll(DateTime Began, bool IsReady, HealthProblem[] Problems);
}
