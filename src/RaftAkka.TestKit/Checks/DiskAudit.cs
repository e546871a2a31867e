using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// Checks that committed entries are on a majority of disks, by reading the bytes that a power loss would leave now.
/// Entries on a damaged disk count as present, because its server has to detect the damage.
/// </summary>
internal sealed class DiskAudit(Violations violations, Func<ServerId, (SimulatedDisk Disk, bool IsDamaged)> diskOf)
{
    private const int EveryEntries = 16;

    public void OnCommitted(ServerId server, LogEntry entry, IReadOnlyList<Configuration> deciders)
    {
        if (entry.Index.Value % EveryEntries != 0) return;

        // No snapshot has it yet: it is being committed for the first time.
        var copies = deciders.SelectMany(members => members.Servers).Select(member => member.Id).Distinct()
            .Where(IsOnDisk).ToHashSet();
        violations.Require(deciders.Any(members => members.HasMajority(copies.Contains)),
            "what is committed is on a majority of disks",
            $"{server} applies {entry.Id}, which a power loss now would leave on the disks of "
            + $"{string.Join(' ', copies.Order())}, of {deciders[0]}");

        bool IsOnDisk(ServerId id)
        {
            var (disk, isDamaged) = diskOf(id);
            return isDamaged || StampAt(disk, entry.Index) == EntryStamp.Of(entry);
        }
    }

    // Parses the journal independently: an entry replaces the one with its index, and all later ones.
    private static EntryStamp? StampAt(SimulatedDisk disk, LogIndex index)
    {
        EntryStamp? stamp = null;
        foreach (var (name, file) in disk.DurableFiles)
        {
            if (!SegmentHeader.TryParseName(name, out _) || file.Durable.Length < SegmentHeader.Bytes) continue;
            var rest = file.DurableMemory[SegmentHeader.Bytes..];
            while (RecordCodec.TryReadHeader(rest.Span, out var header))
            {
                if (LogEntry.TryDecode(rest, out var entry) && entry.Index <= index)
                    stamp = entry.Index == index ? EntryStamp.Of(entry) : null;
                rest = rest[header.RecordBytes..];
            }
        }

        return stamp;
    }
}
