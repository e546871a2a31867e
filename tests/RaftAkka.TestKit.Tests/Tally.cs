using System.Text;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Tests;

public enum TallyBug { None, RandomResult, QueryWrites, RestoreForgets, RandomSnapshot, Throws, NoSnapshots }

/// <summary>A state machine in bytes that counts its commands, with a bug of the test's choice.</summary>
internal sealed class Tally(TallyBug bug = TallyBug.None) : IStateMachine, ICommandValidator
{
    private int _queries;

    public int Count { get; private set; }

    public string? Validate(ReadOnlySpan<byte> command) => command.SequenceEqual("add"u8) ? null : "it is unknown";

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => bug switch
    {
        TallyBug.Throws => throw new OverflowException("too many"),
        TallyBug.RandomResult => Guid.NewGuid().ToByteArray(),
        _ => Text(++Count),
    };

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Text(bug == TallyBug.QueryWrites ? ++_queries : Count);

    public ISnapshotSource CaptureSnapshot() => bug switch
    {
        TallyBug.NoSnapshots => throw new NotSupportedException(),
        TallyBug.RandomSnapshot => new Captured([.. BitConverter.GetBytes(Count), .. Guid.NewGuid().ToByteArray()]),
        _ => new Captured(BitConverter.GetBytes(Count)),
    };

    public void Restore(Stream snapshot)
    {
        using var bytes = new MemoryStream();
        snapshot.CopyTo(bytes);
        Count = bug == TallyBug.RestoreForgets ? -1 : BitConverter.ToInt32(bytes.ToArray());
    }

    public static byte[] Text(int number) => Encoding.UTF8.GetBytes($"{number}");

    private sealed class Captured(byte[] bytes) : ISnapshotSource
    {
        public void WriteTo(Stream destination) => destination.Write(bytes);

        public void Dispose()
        {
        }
    }
}
