namespace RaftAkka.Cluster.Formation;

/// <summary>What a member says in the roster about its links to the others.</summary>
/// <param name="HostsServer">Whether this member hosts Raft servers, which would stop with it.</param>
/// <param name="Missed">The members that do not answer its heartbeats.</param>
internal sealed record LinkReport(bool HostsServer, IReadOnlySet<string> Missed)
{
    private const string Server = "server";
    private const string Client = "client";

    /// <summary>The stored value. Equal reports have the same text.</summary>
    public string Text =>
        string.Join('\n', Missed.Order(StringComparer.Ordinal).Prepend(HostsServer ? Server : Client));

    /// <returns>Null for a format that this release does not know.</returns>
    public static LinkReport? Parse(string text) =>
        text.Split('\n') is [(Server or Client) and var kind, .. var missed]
            ? new LinkReport(kind == Server, missed.ToHashSet())
            : null;
}

/// <summary>A member and its report, which is null if the member uses another resolver.</summary>
internal sealed record MemberLinks(string Name, LinkReport? Report)
{
    public bool Misses(string other) => Report?.Missed.Contains(other) == true;
}
