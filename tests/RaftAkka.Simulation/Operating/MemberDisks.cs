namespace RaftAkka.Simulation.Operating;

/// <summary>
/// The disks that any configuration in any log has named. No quorum has counted on another one, although it
/// may hold entries: a leader sends to an address before it learns that an empty disk is there.
/// </summary>
internal sealed class MemberDisks
{
    private readonly HashSet<DiskId> _disks = [];

    public bool Contains(DiskId disk) => _disks.Contains(disk);

    public void OnWritten(LogSlice entries)
    {
        foreach (var entry in entries)
            if (entry.Kind == EntryKind.Configuration
                && ConfigurationCodec.TryDecode(entry.Payload.Span, out var configuration))
                _disks.UnionWith(configuration.Members.Select(member => member.Disk));
    }
}
