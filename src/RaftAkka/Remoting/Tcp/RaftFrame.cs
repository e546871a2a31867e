using System.Runtime.CompilerServices;
using RaftAkka.Inbound;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// A frame of Akka.Remote with a Raft message, which can be written with another message in its place. The
/// message is in four nested fields. Only their lengths change, and all other bytes stay as they are.
/// </summary>
internal ref struct RaftFrame
{
    private const int Depth = 4;

    private ReadOnlySpan<byte> _frame;
    private Fields _fields;

    /// <summary>The position of the message in the frame.</summary>
    public readonly Range MessageRange => _fields[^1].Content..(_fields[^1].Content + _fields[^1].Length);

    public readonly ReadOnlySpan<byte> Message => _frame[MessageRange];

    // From the outside: the frame's container, its envelope, its payload, and the message.
    private static ReadOnlySpan<byte> FieldNumbers => [1, 2, 2, 1];

    /// <summary>
    /// False for an invalid frame, another serializer's message, and a message in a selection.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, out RaftFrame found)
    {
        found = new RaftFrame { _frame = frame };
        var outer = frame;
        for (var level = 0; level < Depth; level++)
        {
            if (level == Depth - 1 && !IsOfRaft(outer)) return false;

            ReadOnlySpan<byte> whole = default, content = default;
            var fields = new ProtoFields(outer);
            while (fields.Next())
            {
                if (fields.Field != FieldNumbers[level]) continue;

                whole = fields.Whole;
                content = fields.ReadBytes();
            }

            if (fields.IsMalformed || content.IsEmpty) return false;

            frame.Overlaps(whole, out var start);
            found._fields[level] = new Field(start, start + whole.Length - content.Length, content.Length);
            outer = content;
        }

        return true;
    }

    /// <summary>The size of the frame with a message of this size.</summary>
    public readonly int SizeWith(int messageBytes) => LengthWith(level: -1, messageBytes);

    /// <summary>Writes all that precedes a message of this size.</summary>
    public readonly void WriteHead(ref ProtoWriter writer, int messageBytes)
    {
        for (var (level, at) = (0, 0); level < Depth; at = _fields[level++].Content)
        {
            writer.Raw(_frame[at.._fields[level].Start]);
            writer.StartBytes(FieldNumbers[level], LengthWith(level, messageBytes));
        }
    }

    /// <summary>Writes all that follows the message.</summary>
    public readonly void WriteTail(ref ProtoWriter writer) => writer.Raw(_frame[MessageRange.End..]);

    private static bool IsOfRaft(ReadOnlySpan<byte> payload) =>
        Payload.TryRead(payload, out var read) && read.Serializer == Payload.RaftMessages;

    // The new length of a field's content; level -1 is the frame.
    private readonly int LengthWith(int level, int messageBytes)
    {
        if (level == Depth - 1) return messageBytes;

        var inner = _fields[level + 1];
        var length = level < 0 ? _frame.Length : _fields[level].Length;
        var others = length - (inner.Content - inner.Start) - inner.Length;
        return others + ProtoWriter.NestedFieldBytes(LengthWith(level + 1, messageBytes));
    }

    // The positions of a field's tag and of its content in the frame, and the length of the content.
    private readonly record struct Field(int Start, int Content, int Length);

    [InlineArray(Depth)]
    private struct Fields
    {
        private Field _first;
    }
}
