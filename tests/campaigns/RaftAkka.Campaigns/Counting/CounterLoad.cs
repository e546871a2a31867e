using System.Collections.Concurrent;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Counting;

/// <summary>
/// The requests around one fault. Busy counters get additions and reads all the time, and their clients
/// repeat a failed addition. Quiet counters live on the victim, get one addition there during the fault, and
/// are otherwise only read: a write of the successor would fence the late write out.
/// </summary>
internal sealed class CounterLoad(
    CounterClients clients, ReadinessBalancer balancer, string[] busy, string[] quiet, int victim)
{
    public const int QuietMax = 6;

    private const int Attempts = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // The victim's shards stop after 5.7 to 9 s, and the last writes before that are resent the longest. A
    // write at the very start waits in an open connection.
    private static readonly double[] QuietAdditionSeconds = [5.5, 0, 6.5, 5, 7.5, 4];

    private readonly ConcurrentQueue<Task> _sent = new();
    private readonly ConcurrentDictionary<string, string> _firstAnswers = new();
    private Task _ticks = Task.CompletedTask;
    private volatile bool _readsQuiet;
    private volatile bool _isStopped;

    public CounterClients Clients => clients;

    public string[] Counters => [.. busy, .. quiet];

    /// <summary>Whether each quiet counter has answered through a survivor since the fault began.</summary>
    public bool IsTakenOver => _firstAnswers.Count == quiet.Length;

    /// <summary>The marks in those answers.</summary>
    public IReadOnlyDictionary<string, string> FirstAnswers => _firstAnswers;

    public void Start(Random random) => _ticks = TickAsync(random);

    /// <summary>Returns amid many additions, so that a fault finds some stored and unanswered.</summary>
    public Task BeginBurstAsync()
    {
        var additions = Enumerable.Range(0, 2 * DeploySetup.Servers)
            .SelectMany(at => busy.Select(id => clients.AddAsync(id, at % DeploySetup.Servers, Attempts)))
            .ToList();
        additions.ForEach(_sent.Enqueue);
        return Task.WhenAny(additions);
    }

    public void OnFaultBegun()
    {
        _readsQuiet = true;
        foreach (var (counter, seconds) in quiet.Zip(QuietAdditionSeconds))
            _sent.Enqueue(AddQuietAsync(counter, TimeSpan.FromSeconds(seconds)));
    }

    /// <summary>A paused victim finds these reads when it wakes, beside its outdated actors.</summary>
    public void ReadThroughVictim()
    {
        foreach (var counter in busy) _sent.Enqueue(clients.ReadAsync(counter, victim));
    }

    public async Task StopAsync()
    {
        _isStopped = true;
        await _ticks;
        await Task.WhenAll(_sent);
    }

    private async Task TickAsync(Random random)
    {
        using var timer = new PeriodicTimer(Interval);
        for (var tick = 0; await timer.WaitForNextTickAsync() && !_isStopped; tick++)
        {
            var survivor = (victim + random.Next(1, DeploySetup.Servers)) % DeploySetup.Servers;
            var copy = balancer.Choose() ?? survivor;
            var counter = busy[random.Next(busy.Length)];
            if (random.Next(2) == 0) _sent.Enqueue(clients.AddAsync(counter, copy, Attempts));
            else _sent.Enqueue(clients.ReadAsync(counter, copy));

            if (_readsQuiet) _sent.Enqueue(ReadQuietAsync(quiet[tick % quiet.Length], survivor));
        }
    }

    private async Task AddQuietAsync(string counter, TimeSpan delay)
    {
        await Task.Delay(delay);
        await clients.AddAsync(counter, victim, attempts: 1);
    }

    // An addition without an answer may take effect at any time. So an actor that lacks it is only provably
    // stale once a client has seen it in the journal.
    private async Task ReadQuietAsync(string counter, int survivor)
    {
        if (IsTakenOver) await clients.ReadJournalAsync(counter, survivor);
        if (await clients.ReadAsync(counter, survivor) is { } marks) _firstAnswers.TryAdd(counter, marks);
    }
}
