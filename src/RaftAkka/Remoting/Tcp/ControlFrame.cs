using Akka.Actor;
using Google.Protobuf;
using RaftAkka.Inbound;

namespace RaftAkka.Tcp;

/// <summary>The commands of Akka.Remote, with their numbers on the wire.</summary>
internal enum AkkaCommand
{
    None = 0,
    Handshake = 1,
    ShuttingDown = 4,
    Quarantined = 5,
}

/// <summary>A frame of Akka.Remote that has a command instead of a message.</summary>
/// <param name="Command">None for a message, and for a frame that is not Akka's.</param>
/// <param name="Origin">The address in a handshake.</param>
/// <param name="Uid">The incarnation id in a handshake.</param>
/// <param name="IsLasting">Whether the sender of a handshake has <see cref="LastingAssociations"/>.</param>
internal readonly record struct ControlFrame(AkkaCommand Command, Address? Origin, ulong Uid, bool IsLasting)
{
    // An extra protobuf field. Akka and RaftAkka 0.8.0 skip it, because they do not know it.
    private const int LastingField = 15;
    private const int CommandField = 2;
    private const int TagShift = 3;

    /// <summary>Adds the <see cref="IsLasting"/> flag to a handshake.</summary>
    public static ByteString AsLasting(ByteString handshake) =>
        ByteString.CopyFrom([.. handshake.Span, LastingField << TagShift, 1]);

    public static bool IsMessage(ByteString frame) => frame.IsEmpty || frame[0] >> TagShift != CommandField;

    public static ControlFrame Read(ByteString frame)
    {
        if (IsMessage(frame)) return default;

        ControlFrame read = default;
        ReadOnlySpan<byte> instruction = default, handshake = default;
        for (var fields = new ProtoFields(frame.Span); fields.Next();)
        {
            if (fields.Field == CommandField) instruction = fields.ReadBytes();
            else if (fields.Field == LastingField) read = read with { IsLasting = fields.ReadVarint() == 1 };
        }

        for (var fields = new ProtoFields(instruction); fields.Next();)
        {
            if (fields.Field == 1) read = read with { Command = (AkkaCommand)fields.ReadVarint() };
            else if (fields.Field == 2) handshake = fields.ReadBytes();
        }

        for (var fields = new ProtoFields(handshake); fields.Next();)
        {
            if (fields.Field == 1) read = read with { Origin = Handshake.ReadAddress(fields.ReadBytes()) };
            else if (fields.Field == 2) read = read with { Uid = fields.ReadFixed64() };
        }

        return read;
    }
}
