namespace RaftAkka.Protocol;

/// <summary>
/// The releases before 0.8.0. Their data can be opened, but their servers are not supported as peers.
/// </summary>
internal static class OldReleases
{
    /// <summary>The advice in every message about such a server.</summary>
    public const string Advice =
        "Upgrade all servers to 0.8.0 first, or stop them all and start them with this release.";

    private static readonly Version OldestPeer = new(0, 8);

    /// <summary>Whether a server's version is that of such a release. False for an unknown one.</summary>
    public static bool Include(string? version) =>
        Version.TryParse(version?.Split('-', '+')[0], out var number) && number < OldestPeer;
}
