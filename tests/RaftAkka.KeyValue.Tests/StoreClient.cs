using RaftAkka.Client;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Calls a store in this process, as a client calls a cluster.</summary>
internal sealed class StoreClient(Store store) : IRaftClient, IUrgentClient
{
    public int Commands { get; private set; }

    public int UrgentCommands { get; private set; }

    public int Queries { get; private set; }

    /// <summary>Whether commands fail without reaching the store.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Runs once, between the next command and its answer.</summary>
    public Action? BeforeNextAnswer { get; set; }

    /// <summary>Runs between each query and its answer.</summary>
    public Action? AfterQuery { get; set; }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Commands++;
        if (IsCutOff) return Task.FromException<ReadOnlyMemory<byte>>(new OutcomeUnknownException("No server answers."));

        var (result, meanwhile) = (store.Apply(command.ToArray(), store.Machine.FeatureLevelOf(command.Span)), BeforeNextAnswer);
        Assert.InRange(result.Length, 0, IStateMachine.ResultBytesMax);
        BeforeNextAnswer = null;
        meanwhile?.Invoke();
        return Task.FromResult(result);
    }

    public Task<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        UrgentCommands++;
        return ExecuteAsync(command, timeout, cancellationToken);
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        Queries++;
        var answer = store.Machine.Query(query);
        Assert.InRange(answer.Length, 0, IStateMachine.ResultBytesMax);
        AfterQuery?.Invoke();
        return Task.FromResult(answer);
    }

    // The task ends within the call that applies the change, on the test's thread.
    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        var isWoken = true;
        if (store.Machine.BeginPoll(query, () => isWoken = true) is not { } poll)
            return QueryAsync(query, consistency, cancellationToken: cancellationToken);

        var outcome = new TaskCompletionSource<ReadOnlyMemory<byte>>();
        cancellationToken.Register(() => outcome.TrySetCanceled(cancellationToken));
        store.Applied += Ask;
        Ask();
        return outcome.Task;

        void Ask()
        {
            if (!isWoken) return;

            isWoken = false;
            if (!poll.TryAnswer(out var answer)) return;

            store.Applied -= Ask;
            poll.Dispose();
            outcome.TrySetResult(answer);
        }
    }
}
