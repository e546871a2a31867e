namespace RaftAkka.Client;

/// <summary>
/// Keeps a series of commands in order. Servers apply one batch in order, but a batch that is lost or refused
/// is sent again after later ones. So at most one batch at a time has commands of the series.
/// </summary>
internal sealed class CommandOrder
{
    private OutgoingBatch? _latest;

    /// <summary>Decides whether the next command may enter a batch that is being filled.</summary>
    /// <returns>False if the command now waits for the end of an earlier batch.</returns>
    public bool TryJoin(OutgoingBatch batch, ClientCall command)
    {
        if (_latest == batch || _latest is not { OpenCalls: > 0, Successors: var successors })
        {
            _latest = batch;
            return true;
        }

        // A batch with a long timeout can outlast many successors.
        if (successors.Count == successors.Capacity) successors.RemoveAll(static call => !call.IsOpen);
        successors.Add(command);
        return false;
    }
}

/// <summary>A client that can keep commands in order while several of them are open.</summary>
internal interface IOrderingClient
{
    /// <summary>The default timeout of a call.</summary>
    TimeSpan Timeout { get; }

    /// <summary>Executes a command after the earlier ones of its order, unless they end as unknown.</summary>
    Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan timeout, CommandOrder order);
}
