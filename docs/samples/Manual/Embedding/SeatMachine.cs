using System.Collections.Immutable;
using System.Text;
using RaftAkka.Protocol;

namespace Manual;

/// <summary>The guests by their seats: the state machine that the ticket desk's cluster replicates.</summary>
public sealed class SeatMachine : IStateMachine
{
    private ImmutableSortedDictionary<string, string> _guests =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    // Runs on every server, in the same order: no clock, no randomness, no I/O. Bad input is a result, not an exception.
    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        if (Encoding.UTF8.GetString(command.Body.Span).Split(' ') is not ["reserve", var seat, var guest])
            return "unknown command"u8.ToArray();
        if (_guests.ContainsKey(seat)) return "taken"u8.ToArray();

        _guests = _guests.Add(seat, guest);
        return "ok"u8.ToArray();
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        Encoding.UTF8.GetBytes(_guests.GetValueOrDefault(Encoding.UTF8.GetString(query.Span), "nobody"));

    // An immutable dictionary is a snapshot already, so the server applies commands while this one is written.
    public ISnapshotSource CaptureSnapshot() => new Seats(_guests);

    public void Restore(Stream snapshot)
    {
        using var reader = new BinaryReader(snapshot, Encoding.UTF8, leaveOpen: true);
        var guests = _guests.Clear().ToBuilder();
        for (var left = reader.ReadInt32(); left > 0; left--) guests.Add(reader.ReadString(), reader.ReadString());
        _guests = guests.ToImmutable();
    }

    private sealed class Seats(ImmutableSortedDictionary<string, string> guests) : ISnapshotSource
    {
        public void WriteTo(Stream destination)
        {
            using var writer = new BinaryWriter(destination, Encoding.UTF8, leaveOpen: true);
            writer.Write(guests.Count);
            foreach (var (seat, guest) in guests)
            {
                writer.Write(seat);
                writer.Write(guest);
            }
        }

        public void Dispose()
        {
        }
    }
}
