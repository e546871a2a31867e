namespace RaftAkka.KeyValue.Storage;

/// <summary>What a store keeps for clients of etcd, from their first command on.</summary>
/// <param name="OpenedAt">
/// The revision at that command. From there on all servers have the same history, whichever snapshots they
/// started with, so the result of a command may depend on it.
/// </param>
/// <param name="CompactedAt">
/// The revision of the last compaction by such a client. Earlier revisions cannot be read, but the history
/// may still have the changes of this one.
/// </param>
internal readonly record struct EtcdState(long OpenedAt, long CompactedAt)
{
    public const long NeverCompacted = -1;
}
