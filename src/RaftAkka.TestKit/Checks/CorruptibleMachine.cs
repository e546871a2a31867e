using RaftAkka.Machine;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>
/// Adds one bit to a machine's state, which bad memory may flip. The bit is in digests and snapshots, but in
/// no answer, so the checks of the clients' history hold until the servers notice it.
/// </summary>
internal sealed class CorruptibleMachine(IStateMachine machine) : MachineDecorator(machine), IStateDigest
{
    private readonly IStateDigest? _digest = new MachineFeatures(machine).Digest;

    public bool IsCorrupt { get; set; }

    public string? DigestFormat => _digest?.DigestFormat;

    public ISnapshotSource CaptureDigest() => new WithBit(IsCorrupt, _digest!.CaptureDigest());

    public override ISnapshotSource CaptureSnapshot() => new WithBit(IsCorrupt, base.CaptureSnapshot());

    public override void Restore(Stream snapshot)
    {
        IsCorrupt = snapshot.ReadByte() == 1;
        base.Restore(snapshot);
    }

    private sealed class WithBit(bool bit, ISnapshotSource source) : ISnapshotSource
    {
        public void WriteTo(Stream destination)
        {
            destination.WriteByte(bit ? (byte)1 : (byte)0);
            source.WriteTo(destination);
        }

        public void Dispose() => source.Dispose();
    }
}
