using RaftAkka.Client;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Processes.Support;

/// <summary>
/// Runs writers and records the outcome of every call on one clock, so that the judge can check the history afterwards.
/// </summary>
internal sealed class Recorder(KeyValueClient keys)
{
    // All writers share a few keys, so that the judge has an order to find. More writers would take it too long.
    private const int SharedKeys = 3;
    private const int Writers = 6;

    // A round of each writer. Without a limit, the writers take the processors from the servers that start.
    private static readonly TimeSpan RoundMin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan SlowRoundMin = TimeSpan.FromMilliseconds(50);

    // Tests that share a cluster must not read each other's values.
    private readonly string _prefix = $"{Guid.NewGuid():N}/";
    private readonly List<KeyOperation> _history = [];
    private readonly List<(int Acknowledged, TaskCompletionSource Reached)> _awaited = [];
    private readonly long _start = TimeProvider.System.GetTimestamp();
    private int _acknowledged;
    private volatile bool _stop;
    private volatile bool _isSlow;

    /// <summary>Works until <paramref name="faults"/> are over, then reads everything once more and judges.</summary>
    public async Task<IReadOnlyList<KeyOperation>> DuringAsync(Func<Task> faults)
    {
        var writers = Enumerable.Range(0, Writers).Select(WriteAsync).ToArray();
        try
        {
            await faults();
        }
        finally
        {
            _stop = true;
            await Task.WhenAll(writers);
        }

        await ReadEverythingAsync();
        lock (_history) return [.. _history];
    }

    /// <summary>The same for faults one after another: between any two of them the cluster serves.</summary>
    /// <param name="victims">The target of each fault.</param>
    /// <param name="acknowledged">How many writes are acknowledged before each fault, and after the last.</param>
    /// <param name="fault">What happens.</param>
    public Task<IReadOnlyList<KeyOperation>> DuringEachAsync<T>(
        IEnumerable<T> victims, int acknowledged, Func<T, Task> fault) => DuringAsync(async () =>
    {
        foreach (var victim in victims)
        {
            await MoreAcknowledgedAsync(acknowledged);
            await fault(victim);
        }

        await MoreAcknowledgedAsync(acknowledged);
    });

    /// <summary>Waits until this many more writes are acknowledged.</summary>
    public async Task MoreAcknowledgedAsync(int count)
    {
        Task reached;
        lock (_history)
        {
            var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _awaited.Add((_acknowledged + count, completion));
            reached = completion.Task;
        }
        await reached.WaitAsync(Patience.Limit);
    }

    /// <summary>Waits for a process to start, which fast writers would only delay.</summary>
    public async Task SlowUntilAsync(Task started)
    {
        _isSlow = true;
        await started;
        _isSlow = false;
    }

    private async Task WriteAsync(int writer)
    {
        using var rounds = new PeriodicTimer(RoundMin);
        for (var number = 0; !_stop; number++)
        {
            var shared = $"{_prefix}shared {number % SharedKeys}";
            await PutAsync(writer, $"{_prefix}own {writer}.{number}", $"{writer}.{number}");
            await PutAsync(writer, shared, $"{writer}.{number}");
            await GetAsync(writer, shared);
            var round = _isSlow ? SlowRoundMin : RoundMin;
            if (rounds.Period != round) rounds.Period = round;
            await rounds.WaitForNextTickAsync();
        }
    }

    private async Task PutAsync(int writer, string key, string value)
    {
        var call = Now;
        try
        {
            await keys.PutAsync(key, value);
            Record(KeyOperation.Put(writer, key, value, call, Now), isWrite: true);
        }
        catch (OutcomeUnknownException)
        {
            Record(KeyOperation.Put(writer, key, value, call, Now).WithoutAnswer(), isWrite: false);
        }
        catch (CommandNotAppliedException)
        {
            Record(KeyOperation.Put(writer, key, value, call, Now).Refused(), isWrite: false);
        }
    }

    private async Task GetAsync(int writer, string key)
    {
        var call = Now;
        try
        {
            var read = await keys.GetAsync(key);
            Record(KeyOperation.Get(writer, key, read?.ValueText, call, Now), isWrite: false);
        }
        catch (QueryFailedException)
        {
            Record(KeyOperation.Get(writer, key, null, call, Now).WithoutAnswer(), isWrite: false);
        }
    }

    // As gets by one more client: a key that should be there and is not in the list was read as absent.
    private async Task ReadEverythingAsync()
    {
        var call = Now;
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        await foreach (var entry in keys.ListAsync(_prefix)) found.Add(entry.KeyText, entry.ValueText);

        lock (_history)
        {
            foreach (var key in _history.Select(operation => operation.Key).Distinct().ToArray())
                _history.Add(KeyOperation.Get(Writers, key, found.GetValueOrDefault(key), call, Now));
        }
    }

    private void Record(KeyOperation operation, bool isWrite)
    {
        lock (_history)
        {
            _history.Add(operation);
            if (!isWrite) return;
            _acknowledged++;
            foreach (var (acknowledged, reached) in _awaited)
                if (_acknowledged >= acknowledged) reached.TrySetResult();
        }
    }

    private long Now => (long)TimeProvider.System.GetElapsedTime(_start).TotalNanoseconds;
}
