namespace RaftAkka.Client;

/// <summary>
/// A client with room for urgent commands, such as the renewal of a lease. They pass the commands that wait
/// in the client, and a busy leader keeps a reserve for them. So they have to be few and small.
/// </summary>
internal interface IUrgentClient
{
    /// <inheritdoc cref="RaftClient.ExecuteAsync"/>
    Task<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken);
}

/// <summary>Urgent commands for any client.</summary>
internal static class UrgentCommands
{
    /// <summary>Executes a command as an urgent one if the client has room for them.</summary>
    public static Task<ReadOnlyMemory<byte>> ExecuteUrgentlyAsync(
        this IRaftClient raft, ReadOnlyMemory<byte> command, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        raft is IUrgentClient urgent
            ? urgent.ExecuteUrgentlyAsync(command, timeout, cancellationToken)
            : raft.ExecuteAsync(command, timeout, cancellationToken);
}
