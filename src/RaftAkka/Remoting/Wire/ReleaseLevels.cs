using RaftAkka.Protocol;

namespace RaftAkka.Wire;

/// <summary>
/// Reads release levels. Releases up to 0.2.0 send none, so their level follows from the fields that they do
/// send. No other code may conclude anything from a missing field.
/// </summary>
internal static class ReleaseLevels
{
    public static ReleaseLevel OfFollower(ulong sent, long applied, long replica) =>
        Read(sent, hasFieldOfV011: applied != 0, hasFieldOfV020: replica != 0);

    public static ReleaseLevel OfServer(Proto.ServerStatus status) =>
        Read(status.Release, hasFieldOfV011: status.Version.Length > 0, status.HasEndpointUrl);

    /// <summary>
    /// A leader of 0.2.0 omits the memory limit while a member has an earlier release. It sends 1 until it
    /// knows.
    /// </summary>
    public static ReleaseLevel OfMembers(ulong sent, long memoryLimit) => (sent, memoryLimit) is (0, 1)
        ? ReleaseLevel.Unknown
        : Read(sent, hasFieldOfV011: false, hasFieldOfV020: memoryLimit != 0);

    /// <summary>The status of an earlier release tells nothing about the other members.</summary>
    public static ReleaseLevel OfMembers(Proto.ServerStatus status) =>
        status.SharedRelease > 0 ? Sent(status.SharedRelease) : OfServer(status);

    private static ReleaseLevel Sent(ulong level) => (ReleaseLevel)byte.CreateSaturating(level);

    private static ReleaseLevel Read(ulong sent, bool hasFieldOfV011, bool hasFieldOfV020) =>
        sent > 0 ? Sent(sent)
        : hasFieldOfV020 ? ReleaseLevel.V020
        : hasFieldOfV011 ? ReleaseLevel.V011
        : ReleaseLevel.V010;
}
