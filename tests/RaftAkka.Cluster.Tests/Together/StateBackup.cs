using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// Keeps a backup of a simulated journal, and a test's counters, within that journal's state.
/// </summary>
internal sealed class StateBackup(JournalMachine machine, IStateWriter state)
{
    // The journal's own keys sort before these.
    private static readonly byte[] Counters = [0xF0], BackupPrefix = [0xF1], End = [0xF2];

    /// <summary>Adds to a counter that no restore takes back, and returns it.</summary>
    public long Add(char counter, long amount)
    {
        byte[] key = [.. Counters, (byte)counter];
        var count = (state.Find(key) is { } stored ? BitConverter.ToInt64(stored) : 0) + amount;
        state.Put(key, BitConverter.GetBytes(count));
        return count;
    }

    public void Take() => Replace(
        BackupPrefix, End,
        [.. Pairs([], Counters).Select(pair => ((byte[])[.. BackupPrefix, .. pair.Key], pair.Value))]);

    /// <param name="count">The number of the command, which stands for the time.</param>
    public void Restore(long count)
    {
        Replace([0], Counters, [.. Pairs(BackupPrefix, End).Select(pair => (pair.Key[1..], pair.Value))]);
        machine.Open(state);
        machine.Apply(new CommittedCommand { LossTime = (1L << 51) + (count * 1000) });
    }

    private List<(byte[] Key, byte[] Value)> Pairs(byte[] from, byte[] before)
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        using var cursor = state.Scan(from, before);
        while (cursor.MoveNext()) pairs.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        return pairs;
    }

    private void Replace(byte[] from, byte[] before, List<(byte[] Key, byte[] Value)> pairs)
    {
        state.DeleteRange(from, before);
        foreach (var (key, value) in pairs) state.Put(key, value);
    }
}
