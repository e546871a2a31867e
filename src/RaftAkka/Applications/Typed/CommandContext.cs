using RaftAkka.Protocol;

namespace RaftAkka.Typed;

/// <summary>What the log says about a command. It is the same on every server.</summary>
/// <param name="Index">The index of the command's log entry. Several commands can share one entry.</param>
/// <param name="Time">
/// The time at which the leader wrote the command to its log, in UTC: see <see cref="CommittedCommand.Time"/>.
/// </param>
public readonly record struct CommandContext(LogIndex Index, DateTimeOffset Time);
