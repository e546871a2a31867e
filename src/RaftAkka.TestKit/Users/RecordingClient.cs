using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Users;

/// <summary>A user's client. It records each call for the judge, and completes its task on the thread of the simulation.</summary>
internal sealed class RecordingClient(World world, SimulatedClient client, CallHistory history)
    : IRaftClient, IOrderingClient, IUrgentClient
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromDays(1);

    public TimeSpan Timeout => DefaultTimeout;

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> command, TimeSpan timeout, CommandOrder order) =>
        CallAsync(new ClientCall(ClientCallKind.Command, command, timeout) { Order = order }, CancellationToken.None);

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        CallAsync(new ClientCall(ClientCallKind.Command, command, OrDefault(timeout)), cancellationToken);

    public Task<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        CallAsync(new ClientCall(ClientCallKind.Command, command, OrDefault(timeout)) { IsUrgent = true }, cancellationToken);

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        CallAsync(new ClientCall(ClientCallKind.Query, query, OrDefault(timeout)) { Consistency = consistency }, cancellationToken);

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        CallAsync(
            new ClientCall(ClientCallKind.Query, query.ToArray(), PollTimeout) { Consistency = consistency, IsLongPoll = true },
            cancellationToken);

    private static TimeSpan OrDefault(TimeSpan? timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout ?? DefaultTimeout, TimeSpan.Zero, nameof(timeout));
        return timeout ?? DefaultTimeout;
    }

    private Task<ReadOnlyMemory<byte>> CallAsync(ClientCall call, CancellationToken cancellationToken)
    {
        // Unlike the call's own task, this one runs its continuation inline.
        var outcome = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        if (!world.Loop.Enter()) return outcome.Task;

        call.CancelWith(cancellationToken, Withdraw);
        if (call.HasEnded) return call.Outcome;

        // The answer of a long poll depends on how long it waited, so a replay cannot judge it.
        var recorded = call.IsLongPoll ? null : history.Begin(client.Name, call);
        world.Events.Add(client.Name, "calls", Printable.Of(call.Body.Span));
        client.Call(call, (result, failure) =>
        {
            if (recorded is not null) history.End(recorded, result, failure);
            world.Events.Add(client.Name, "gets", failure?.GetType().Name ?? Printable.Of(result!.Value.Span));
            if (failure is null) outcome.SetResult(result!.Value);
            else outcome.SetException(failure);
        });
        return outcome.Task;
    }

    private void Withdraw(ClientCall call)
    {
        if (world.Loop.Enter()) client.Withdraw(call);
    }
}
