namespace RaftAkka.KeyValue.Data;

/// <summary>
/// The limits of requests by etcd's rules, where they differ from <see cref="KeyValueLimits"/>. They are part
/// of feature level 1.
/// </summary>
internal static class EtcdLimits
{
    /// <summary>A length has 16 bits, and a key with the largest value must fit into a result.</summary>
    public const int KeyBytesMax = 60 * 1024;

    /// <summary>All conditions and operations of a transaction and of the nested ones together.</summary>
    public const int AllOperationsMax = 4096;

    /// <summary>
    /// The same for a transaction of feature level 2. Each operation adds up to 48 bytes to a result, which
    /// also has a page of entries. An endpoint applies its own limit before it proposes a transaction.
    /// </summary>
    public const int LongOperationsMax = 32_768;

    /// <summary>
    /// Replaces the default of <see cref="KeyValueSettings.HistoryBytesMax"/>, because Kubernetes expects ten
    /// minutes of history. The store's memory limit applies as well.
    /// </summary>
    public const long HistoryBytesMax = 1024 * 1024 * 1024;
}
