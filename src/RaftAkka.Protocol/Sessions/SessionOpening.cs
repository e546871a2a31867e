using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Protocol.Sessions;

/// <summary>
/// The payload of a log entry of kind <see cref="EntryKind.OpenSession"/>, with which a client registers a
/// session. The session's id is the entry's index together with the client's token. All numbers are
/// little-endian:
/// <code>
/// offset  0  u8   version of this format, 1
///         1  u64  upper half of the token
///         9  u64  lower half of the token
///        17       owner: the client's host in ASCII, up to the end of the entry; may be empty
/// </code>
/// </summary>
/// <param name="Token">The client's token.</param>
/// <param name="Owner">
/// The client's host, as seen by the server that accepted the registration. Limits on sessions apply per
/// owner: see <see cref="SessionTable.SessionsMax"/>.
/// </param>
internal sealed record SessionOpening(SessionToken Token, string Owner)
{
    /// <summary>The maximum length of an owner: that of a host name.</summary>
    public const int OwnerLengthMax = 253;

    private const byte Version = 1;
    private const int HeaderBytes = 17;

    /// <summary>Encodes the opening into an array of its exact size. An invalid owner is encoded as empty.</summary>
    public byte[] Encode()
    {
        Invariant.Holds(Token != SessionToken.None, "a client creates a token before it registers a session");

        var owner = IsOwner(Owner) ? Owner : "";
        var bytes = new byte[HeaderBytes + owner.Length];
        bytes[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(1), Token.High);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(9), Token.Low);
        Encoding.ASCII.GetBytes(owner, bytes.AsSpan(HeaderBytes));
        return bytes;
    }

    /// <summary>Decodes an opening. Lengths are checked before use.</summary>
    /// <returns>Whether the bytes are exactly one valid opening.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out SessionOpening? opening)
    {
        opening = null;
        if (bytes.Length is < HeaderBytes or > HeaderBytes + OwnerLengthMax || bytes[0] != Version) return false;

        var token = new SessionToken(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[1..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes[9..]));
        var owner = Encoding.Latin1.GetString(bytes[HeaderBytes..]);
        if (token == SessionToken.None || !IsOwner(owner)) return false;

        opening = new SessionOpening(token, owner);
        return true;
    }

    internal static bool IsOwner(string owner) =>
        owner.Length <= OwnerLengthMax && !owner.AsSpan().ContainsAnyExceptInRange('!', '~');
}

/// <summary>
/// The payload of a log entry of kind <see cref="EntryKind.CloseSession"/>, which closes the session of a
/// disconnected client. A duplicate has no effect. All numbers are little-endian:
/// <code>
/// offset  0  u8   version of this format, 1
///         1  i64  session
///         9  u64  upper half of the session's token
///        17  u64  lower half of the session's token
/// </code>
/// </summary>
/// <param name="Session">The session.</param>
internal sealed record SessionClosing(SessionId Session)
{
    private const byte Version = 1;
    private const int Bytes = 25;

    /// <summary>Encodes the closing into an array of its exact size.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        bytes[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Session.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(9), Session.Token.High);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(17), Session.Token.Low);
        return bytes;
    }

    /// <summary>Decodes a closing.</summary>
    /// <returns>Whether the bytes are exactly one valid closing.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out SessionClosing? closing)
    {
        closing = null;
        if (bytes.Length != Bytes || bytes[0] != Version) return false;

        var index = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        var token = new SessionToken(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[9..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes[17..]));
        if (index < 1 || token == SessionToken.None) return false;

        closing = new SessionClosing(new SessionId(index, token));
        return true;
    }
}
