using RaftAkka.Protocol;

namespace RaftAkka.Typed;

/// <summary>
/// This version of the application cannot decode a committed command, so its server applies nothing more: see <see
/// cref="StateMachine{TState, TCommand, TResult}"/>.
/// </summary>
public sealed class UndecodableCommandException : UnknownCommandException
{
    internal const string Cure = "If a newer version of the application wrote it, upgrade this server. If an "
        + "older one did, this version has changed the type: undo that, or keep the stored name with "
        + "[JsonPropertyName], [JsonDerivedType] or [JsonStringEnumMemberName]. No data is lost.";

    private const string WayForward = "To keep a change of the commands, such as a new base type, stop the "
        + "clients, let the earlier version run until 'raftakka status' shows no lag, and run "
        + "'raftakka snapshot' for each server. Then upgrade the servers, run 'raftakka backups take' if you "
        + "have backups, and only then start the upgraded clients.";

    internal UndecodableCommandException(LogIndex index, Type type, Exception cause)
        : base(
            $"The command in log entry {index} cannot be decoded as {type.Name}: {cause.Message} {Cure} "
            + WayForward, cause) =>
        Index = index;

    /// <summary>The index of the command's log entry.</summary>
    public LogIndex Index { get; }
}
