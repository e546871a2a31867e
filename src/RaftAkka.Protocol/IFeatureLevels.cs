namespace RaftAkka.Protocol;

/// <summary>
/// An <see cref="IStateMachine"/> that answers invalid commands with a result, and gains commands in later versions. An older
/// version cannot tell a new command from invalid bytes, so the leader writes the level that a batch needs into the log:
/// <see cref="CommittedCommand.FeatureLevel"/>. A client cannot set that level.
/// </summary>
/// <remarks>
/// <see cref="IStateMachine.Apply"/> has two duties. If the machine does not know the level in the log, it throws an <see
/// cref="UnknownCommandException"/>. If the command needs a higher level than the log has, the leader did not know the command, and
/// the machine refuses it exactly as older versions do.
/// </remarks>
public interface IFeatureLevels
{
    /// <summary>
    /// The highest level that this version knows; a constant. If it is above 0, the leader refuses a command
    /// until every member reports the command's level. With the default, older members suspend instead.
    /// </summary>
    byte FeatureLevelMax => 0;

    /// <summary>
    /// The feature level that introduced a command. Several threads call this method at the same time, also the server's own, so
    /// it must be fast and must not use the state.
    /// </summary>
    /// <param name="command">The client's bytes. They are only valid during the call.</param>
    /// <returns>The level; 0 for the commands of the first version, and for invalid bytes. An exception counts as 0.</returns>
    byte FeatureLevelOf(ReadOnlySpan<byte> command);
}
