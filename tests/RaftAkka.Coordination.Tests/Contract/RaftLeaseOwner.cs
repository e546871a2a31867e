using Akka.Coordination;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;

namespace RaftAkka.Coordination.Tests.Contract;

/// <summary>An owner of <see cref="RaftLease"/>s, over a real or a simulated client.</summary>
internal sealed class RaftLeaseOwner : ILeaseOwner, IRaftClient
{
    private readonly IRaftClient _client;
    private readonly Action<bool> _cutOff;
    private readonly PausableClock _clock;
    private int _writes;

    public RaftLeaseOwner(IRaftClient client, TimeProvider time, string prefix, Action<bool> cutOff)
    {
        (_client, _cutOff, _clock) = (client, cutOff, new PausableClock(time));
        Store = new LeaseStore(new KeyValueClient(this), prefix, _clock, NoLogger.Instance);
    }

    public LeaseStore Store { get; }

    public bool IsCutOff { set => _cutOff(value); }

    public bool IsPaused { set => _clock.Pause(value); }

    public int Writes => Volatile.Read(ref _writes);

    public Lease Create(LeaseSettings settings) => new RaftLease(settings, Store);

    public long TokenOf(Lease lease) => Assert.NotNull(((RaftLease)lease).Token);

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _writes);
        return _client.ExecuteAsync(command, timeout, cancellationToken);
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout, CancellationToken cancellationToken) =>
        _client.QueryAsync(query, consistency, timeout, cancellationToken);

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        _client.LongPollAsync(query, consistency, cancellationToken);

    private sealed class PausableClock(TimeProvider time) : TimeProvider
    {
        private volatile CancellationTokenSource? _resumed;

        public override long TimestampFrequency => time.TimestampFrequency;

        public void Pause(bool isPaused) => Interlocked.Exchange(ref _resumed, isPaused ? new() : null)?.Cancel();

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => time.CreateTimer(
            _ =>
            {
                if (_resumed is { } resumed) resumed.Token.Register(() => callback(state));
                else callback(state);
            },
            null, dueTime, period);
    }
}
