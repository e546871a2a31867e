using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>A command or a tick that a state machine has applied.</summary>
/// <param name="Command">The command. For a tick, it has only the calendar time.</param>
/// <param name="Tick">The time since the last tick; null for a command.</param>
internal readonly record struct MachineStep(CommittedCommand Command, TimeSpan? Tick = null);
