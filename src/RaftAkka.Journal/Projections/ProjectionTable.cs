using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>The records of all projections, in the state and in memory.</summary>
internal sealed class ProjectionTable(IStateWriter state, Counters counters, Polls polls)
{
    private readonly Dictionary<byte[], ProjectionRecord>.AlternateLookup<ReadOnlySpan<byte>> _records =
        NameComparer.NewTable<ProjectionRecord>();

    public int Count => _records.Dictionary.Count;

    /// <summary>Reads the records from the state. Call it before the first command.</summary>
    public void Load()
    {
        var prefix = Keys.Projection([]);
        using var all = state.Scan(prefix, Keys.EndOf(prefix));
        while (all.MoveNext()) _records[all.Key[prefix.Length..]] = ProjectionRecord.Decode(all.Value);
    }

    /// <summary>A copy of the table, which later changes leave alone.</summary>
    public KeyValuePair<byte[], ProjectionRecord>[] ToArray() => [.. _records.Dictionary];

    public ProjectionRecord? Find(ReadOnlySpan<byte> name) =>
        _records.TryGetValue(name, out var record) ? record : null;

    public void Put(ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        // Only an import brings such marks here. A server of 0.3.0 drops them at this point, too.
        if (!counters.HasStrictRules && Array.Exists(record.Owners, owner => owner.HasStrayHandler))
        {
            var owners = record.Owners.Select(owner => owner with { HasStrayHandler = false });
            record = record with { Owners = [.. owners] };
        }

        using var fields = new Packer();
        _records[name] = record;
        state.Put(Keys.Projection(name), record.WriteTo(fields).Written);
    }

    /// <summary>Stores a record that may have other owners. The polls of former owners end at once.</summary>
    public void PutAndWake(ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        Put(name, record);
        polls.Wake(record.Source, record.Tag, counters.LastOffset + 1);
    }

    public void Remove(ReadOnlySpan<byte> name)
    {
        _records.Remove(name);
        state.Delete(Keys.Projection(name));
    }
}
