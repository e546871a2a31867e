namespace RaftAkka.Settings;

/// <summary>Which servers a client sends its queries to.</summary>
public enum ReadFrom
{
    /// <summary>
    /// The leader. While the client knows no leader, any server that answers gets the stale queries.
    /// </summary>
    Leader,

    /// <summary>
    /// All servers, in equal shares. For linearizable queries a follower asks the leader for the read index,
    /// once for all queued queries, and then answers them itself.
    /// </summary>
    Any,
}
