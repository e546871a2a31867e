using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Tool.Bench;

namespace RaftAkka.Campaigns.Watch;

/// <summary>Asks the cluster every second who leads, and counts how often that changes.</summary>
internal sealed class LeaderMonitor : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly RaftTarget _target;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private readonly Term _first;

    private LeaderMonitor(RaftTarget target, ClusterStatus start)
    {
        _target = target;
        (_first, LastTerm, Leader) = (start.Term, start.Term, start.Leader!.Value);
        _watching = WatchAsync();
    }

    /// <summary>The latest known leader.</summary>
    public ServerId Leader { get; private set; }

    public Term LastTerm { get; private set; }

    public int LeaderChanges { get; private set; }

    /// <summary>Each election has its own term, including failed ones and those between two polls.</summary>
    public long Elections => LastTerm.Value - _first.Value;

    /// <summary>Begins once there is a leader.</summary>
    public static async Task<LeaderMonitor> StartAsync(RaftTarget target)
    {
        while (true)
        {
            if (await target.StatusAsync() is { Leader: not null } status) return new LeaderMonitor(target, status);
            await Task.Delay(100);
        }
    }

    /// <summary>Polls now.</summary>
    public async Task LookAsync()
    {
        var status = await _target.StatusAsync();
        if (status.Term > LastTerm) LastTerm = status.Term;
        if (status.Leader is not { } leader || leader == Leader) return;

        Leader = leader;
        LeaderChanges++;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching;
        _stop.Dispose();
    }

    private async Task WatchAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            await LookAsync();
            await Task.Delay(Pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
