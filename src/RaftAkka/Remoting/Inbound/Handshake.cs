using System.Buffers.Binary;
using System.Text;
using Akka.Actor;
using Google.Protobuf;

namespace RaftAkka.Inbound;

/// <summary>Reads and writes the parts of Akka.Remote's wire format that the gate needs.</summary>
internal static class Handshake
{
    private const int NameLengthMax = 255;

    /// <summary>
    /// Reads the address in a handshake; null if it is missing or contains characters that no address has, since Akka uses
    /// it as an actor's name. On the wire the protocol lacks the prefix "akka.".
    /// </summary>
    public static Address? ReadAddress(ReadOnlySpan<byte> bytes)
    {
        ReadOnlySpan<byte> system = default, host = default, protocol = default;
        var port = 0UL;
        var fields = new ProtoFields(bytes);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 1: system = fields.ReadBytes(); break;
                case 2: host = fields.ReadBytes(); break;
                case 3: port = fields.ReadVarint(); break;
                case 4: protocol = fields.ReadBytes(); break;
            }
        }

        return !fields.IsMalformed && IsName(system) && IsName(host) && IsName(protocol) && port is > 0 and <= ushort.MaxValue
            ? new Address($"akka.{Text(protocol)}", Text(system), Text(host), (int)port)
            : null;
    }

    /// <summary>Copies this system's handshake frame, with another incarnation id.</summary>
    public static ByteString WithUid(ReadOnlySpan<byte> frame, long uid)
    {
        // The instruction, the handshake in it, and the id in that are each field 2.
        var copy = frame.ToArray();
        var id = SecondField(SecondField(SecondField(copy).ReadBytes()).ReadBytes()).Whole[^sizeof(long)..];
        copy.AsSpan().Overlaps(id, out var offset);
        BinaryPrimitives.WriteInt64LittleEndian(copy.AsSpan(offset), uid);
        return ByteString.CopyFrom(copy);

        static ProtoFields SecondField(ReadOnlySpan<byte> message)
        {
            var fields = new ProtoFields(message);
            while (fields.Next() && fields.Field != 2) continue;
            return fields;
        }
    }

    /// <summary>Builds a message frame that contains only the envelope.</summary>
    public static byte[] WithoutAck(ReadOnlySpan<byte> envelope)
    {
        using var container = new MemoryStream();
        WriteField(container, 2, envelope);
        using var frame = new MemoryStream();
        WriteField(frame, 1, container.GetBuffer().AsSpan(0, (int)container.Length));
        return frame.ToArray();
    }

    /// <summary>
    /// Copies a message envelope, with another serialized message inside. For a selection, the message inside the selection
    /// is replaced.
    /// </summary>
    public static byte[] WithMessage(
        ReadOnlySpan<byte> envelope, bool isSelection, int serializer, string manifest, byte[] message)
    {
        using var payload = new MemoryStream();
        WriteField(payload, 1, message);
        using (var output = new CodedOutputStream(payload, leaveOpen: true))
        {
            output.WriteTag(2, WireFormat.WireType.Varint);
            output.WriteInt32(serializer);
            output.WriteTag(3, WireFormat.WireType.LengthDelimited);
            output.WriteString(manifest);
        }

        // The field numbers on the way to the replaced message.
        return With(envelope, isSelection ? [2, 1, 1] : [2], payload.GetBuffer().AsSpan(0, (int)payload.Length));
    }

    private static byte[] With(ReadOnlySpan<byte> message, ReadOnlySpan<int> path, ReadOnlySpan<byte> value)
    {
        if (path.IsEmpty) return value.ToArray();

        using var copy = new MemoryStream();
        var fields = new ProtoFields(message) { Repeated = 2 };   // A selection has several path elements.
        while (fields.Next())
        {
            if (fields.Field == path[0]) WriteField(copy, path[0], With(fields.ReadBytes(), path[1..], value));
            else copy.Write(fields.Whole);
        }

        return copy.ToArray();
    }

    private static void WriteField(MemoryStream to, int field, ReadOnlySpan<byte> bytes)
    {
        using var output = new CodedOutputStream(to, leaveOpen: true);
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom(bytes));
    }

    private static bool IsName(ReadOnlySpan<byte> name)
    {
        foreach (var letter in name)
            if (!char.IsAsciiLetterOrDigit((char)letter) && !".-_:[]%"u8.Contains(letter)) return false;
        return name.Length is > 0 and <= NameLengthMax;
    }

    private static string Text(ReadOnlySpan<byte> name) => Encoding.ASCII.GetString(name);
}
