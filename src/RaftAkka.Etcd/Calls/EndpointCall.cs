using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Client;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// One call of one caller, and its only way to the cluster. It checks each request with the caller's
/// rights, and counts each answer against a budget until the call is disposed.
/// </summary>
/// <param name="backend">The endpoint's client.</param>
/// <param name="caller">Who calls.</param>
/// <param name="memory">The budget.</param>
/// <param name="aborted">Canceled when the caller has gone.</param>
internal sealed class EndpointCall(
    Backend backend, EndpointCaller caller, MemoryBudget memory, CancellationToken aborted)
    : IRaftClient, IUrgentClient, IDisposable
{
    /// <summary>The memory for each byte of a message: as it was sent, as objects, and translated.</summary>
    public const int Copies = 4;

    /// <summary>The memory for each nested message or item of a list, however small it was sent.</summary>
    public const int ItemBytes = 256;

    private const int GuestMessageBytesMax = 4 * 1024;
    private const int UncountedBytesMax = 256;
    private const int SmallEventsBytesMax = Copies * 64 * 1024;
    private const long Ended = long.MinValue / 2;

    private static readonly TimeSpan MemoryRetryDelay = TimeSpan.FromMilliseconds(100);

    private long _held;
    private bool _hasAnswerSlot;
    private bool _isPart;
    private bool _isPrepaid;

    public Backend Backend => backend;

    public EndpointCaller Caller => caller;

    public CancellationToken Aborted => aborted;

    /// <summary>Whether the caller has asked for an error instead of a wait without a leader.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>The time limit of each step: the endpoint's, or the caller's if that is longer.</summary>
    public TimeSpan Timeout { get; init; } = backend.Options.Timeout;

    /// <summary>Whether the caller has shown no role, and so has little memory.</summary>
    public bool IsGuest => caller.IsGuest;

    public int MessageBytesMax => IsGuest ? GuestMessageBytesMax : backend.Options.MessageBytesMax;

    /// <summary>Whether reads wait for memory, because it is too late to refuse the call.</summary>
    public bool WaitsForMemory { get; set; }

    /// <summary>The rest of the list in the call's only response; null if the response is whole.</summary>
    public LongList? Rest { get; set; }

    /// <summary>The code of the call's error; null while it has none.</summary>
    public StatusCode? Failure { get; private set; }

    public long Held => Math.Max(0, Interlocked.Read(ref _held));

    /// <summary>The store, with the caller's rights.</summary>
    public EtcdStore Store => field ??= new EtcdStore(this)
    {
        // Revoking a lease deletes its keys, so a caller's leases only hold keys that it may write.
        LeasePrefix = caller.Rights.LeasePrefix,
        AnswerBytesMax = Math.Min(backend.Memory.Max / (Copies + 1), int.MaxValue - (1 << 20)),
    };

    /// <summary>Notes the error that ends the call, and returns it.</summary>
    public RpcException Fail(RpcException error)
    {
        Failure = error.StatusCode;
        return error;
    }

    public ResponseHeader Header(long revision) => backend.Member.Header(revision);

    /// <summary>A part of a stream's work, with the same rights, whose memory is returned earlier.</summary>
    public EndpointCall Part(MemoryBudget? budget = null) =>
        new(backend, caller, budget ?? backend.Streams, aborted) { _isPart = true };

    /// <summary>A part that reads one page at a time, after <see cref="HoldPageAsync"/>.</summary>
    public EndpointCall Prepaid()
    {
        var part = Part();
        part._isPrepaid = true;
        return part;
    }

    /// <summary>Waits for the memory of a page of events, which can be the largest value.</summary>
    public async Task HoldPageAsync(CancellationToken stop)
    {
        var bytes = Math.Min(KeyValueLimits.ValueBytesMax, memory.Max / 2 / Copies);
        while (!TryHoldEvents(bytes)) await WaitForRoomAsync(Copies * bytes, stop);
    }

    /// <summary>Links everything that ends a lasting call.</summary>
    public CancellationTokenSource LinkEnds() =>
        CancellationTokenSource.CreateLinkedTokenSource(
            aborted, backend.Stopping, caller.Lasting?.Ended ?? default,
            RequiresLeader ? backend.Member.Leaderless : default);

    public void Require(Roles role) => caller.Require(role);

    /// <summary>Whether the caller may read all keys, and so learn about the whole store.</summary>
    public bool ReadsAllKeys => caller.Rights.Grant?.DependsOnRequest(Roles.Read) is not true;

    /// <summary>Moves the call to another budget, before it has read its request.</summary>
    public void MoveTo(MemoryBudget budget)
    {
        if (budget == memory) return;

        var held = Held;
        Release(held);
        memory = budget;
        Reserve(held);
    }

    /// <summary>Takes memory, or ends the call.</summary>
    public void Reserve(long bytes)
    {
        if (bytes > 0 && !TryReserve(bytes)) throw EtcdErrors.TooManyRequests;
    }

    /// <summary>Counts memory that the call already uses, even beyond the budget.</summary>
    public void Charge(long bytes)
    {
        memory.Take(bytes);
        Hold(bytes);
    }

    /// <summary>
    /// Call before a write that also reads, and so may get a page of the store as its result.
    /// </summary>
    public async Task QueueForAnswerAsync()
    {
        _hasAnswerSlot = await backend.AnswerSlots.WaitAsync(Timeout, aborted);
        if (!_hasAnswerSlot) throw EtcdErrors.TooManyRequests;
    }

    public void Release(long bytes)
    {
        if (Interlocked.Add(ref _held, -bytes) >= 0) memory.Return(bytes);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _held, Ended) is > 0 and var held) memory.Return(held);
        if (Interlocked.Exchange(ref _hasAnswerSlot, false)) backend.AnswerSlots.Release();
    }

    public async Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        await backend.PrepareAsync(Timeout, cancellationToken);
        var result = await caller.SendAsync(
            Roles.Command, command,
            guarded => backend.CallMetrics.CountFailureAsync(Queueing.WithinTimeout.RunAsync(
                () => backend.Client.ExecuteAsync(guarded, timeout ?? Timeout, cancellationToken))),
            cancellationToken);
        WaitsForMemory = true;

        // Even beyond the budget, because a write's result cannot be read again: see QueueForAnswerAsync.
        Charge((long)Copies * result.Length);
        return result;
    }

    // Renewals do not queue behind other calls, or a busy endpoint would let leases expire.
    public async Task<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (Request.KindOf(command.Span) == RequestKind.RenewLeases)
            await backend.Opened.WaitAsync(Timeout, cancellationToken);
        else await backend.PrepareAsync(Timeout, cancellationToken);
        return await caller.SendAsync(
            Roles.Command, command,
            guarded => backend.Client.ExecuteUrgentlyAsync(guarded, timeout ?? Timeout, cancellationToken),
            cancellationToken);
    }

    /// <summary>Throws unless the caller may read the changes of a watch now.</summary>
    public void CheckWatch(WatchQuery watch) => caller.Check(Roles.Read, EtcdStore.RequestOf(watch));

    /// <summary>Until the result is disposed, the call ends with its right to a watch.</summary>
    public IDisposable? NeedWatch(WatchQuery watch) =>
        caller.Lasting?.Need(rights => rights.Permit(Roles.Read, EtcdStore.RequestOf(watch)));

    /// <summary>Takes memory for events of a size, if that leaves room for those of others.</summary>
    public bool TryHoldEvents(long bytes) => IsFair(Copies * bytes) && TryReserve(Copies * bytes);

    public async Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        if (consistency != ReadConsistency.Stale) await backend.PrepareAsync(Timeout, cancellationToken);
        while (true)
        {
            var answer = await caller.SendAsync(
                Roles.Read, query,
                guarded => consistency == ReadConsistency.Stale
                    ? backend.Reads.QueryAsync(guarded, Timeout, cancellationToken)
                    : Queueing.WithinTimeout.RunAsync(
                        () => backend.Client.QueryAsync(guarded, consistency, Timeout, cancellationToken)),
                cancellationToken);

            // The size of a call or a watcher includes a small answer.
            var bytes = (long)Copies * answer.Length;
            if (_isPrepaid || answer.Length < UncountedBytesMax) return answer;
            if ((!_isPart || IsFair(bytes)) && TryReserve(bytes)) return answer;

            // A watcher waits. So does a call that has written, which its caller must not repeat.
            if (!_isPart && !WaitsForMemory) throw EtcdErrors.TooManyRequests;
            answer = default;
            await WaitForRoomAsync(bytes, cancellationToken);
        }
    }

    // Clients that do not read their large events leave room for the small events of others.
    private bool IsFair(long bytes) =>
        memory.Used - Held <= memory.OthersMax
        && (bytes <= SmallEventsBytesMax || backend.Streams.Used + bytes <= backend.Streams.Max * 3 / 4);

    private async Task WaitForRoomAsync(long bytes, CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; ; waited += MemoryRetryDelay)
        {
            await Task.Delay(MemoryRetryDelay * (0.5 + Random.Shared.NextDouble()), cancellationToken);
            if ((!_isPart || IsFair(bytes)) && memory.TryTake(bytes)) break;

            // Watchers with parts of a large revision could otherwise wait for each other for ever.
            if (Held == 0 || waited < backend.Options.Timeout) continue;
            throw Held + bytes <= memory.Max ? EtcdErrors.TimedOut : EtcdErrors.Of(
                StatusCode.ResourceExhausted,
                $"raftakka: the answer needs more than the {memory.Max >> 20} MiB that a call may use. "
                + "Ask for fewer keys, or raise raft.etcd.memory-max.");
        }

        memory.Return(bytes);
    }

    private bool TryReserve(long bytes)
    {
        if (!memory.TryTake(bytes)) return false;
        Hold(bytes);
        return true;
    }

    // A poll can still end after its call.
    private void Hold(long bytes)
    {
        if (Interlocked.Add(ref _held, bytes) < 0) memory.Return(bytes);
    }
}
