using System.Security.Cryptography;

namespace RaftAkka.Persistence.Views;

/// <summary>The layout of what the journal stores for views. Every key begins with <c>V</c>.</summary>
/// <remarks>
/// <code>
/// Va                       offsets of erases and purges          (ViewMarks)
/// Vc length name copy      a copy's last report                  (CopyReport)
/// Vh length name selection the hold of a view                    (ViewHold)
/// Vj length name offset    an event that the view may skip       (ViewSkip)
/// Vk offset                the record of a deleted event         (KeptEvents)
/// Vn hash offset           nothing: that event is of the id with that hash
/// Vr offset                the notice of an erase                (EraseNotices)
/// Vx hash                  the offsets of the kept events that an erase has left
/// </code>
/// </remarks>
internal static class ViewKeys
{
    public static ReadOnlySpan<byte> Marks => "Va"u8;

    public static ReadOnlySpan<byte> Copies => "Vc"u8;

    public static ReadOnlySpan<byte> Holds => "Vh"u8;

    public static ReadOnlySpan<byte> Skips => "Vj"u8;

    public static ReadOnlySpan<byte> Kept => "Vk"u8;

    public static ReadOnlySpan<byte> KeptIndex => "Vn"u8;

    public static ReadOnlySpan<byte> Notices => "Vr"u8;

    public static ReadOnlySpan<byte> Unfinished => "Vx"u8;

    /// <summary>The exclusive upper bound of the keys with one of the prefixes above.</summary>
    public static byte[] EndOf(ReadOnlySpan<byte> kind) => [kind[0], (byte)(kind[1] + 1)];

    public static byte[] Named(ReadOnlySpan<byte> kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> rest) =>
        [.. kind, (byte)name.Length, .. name, .. rest];

    /// <summary>Takes a key of <see cref="Named"/> apart.</summary>
    /// <exception cref="InvalidDataException">The key is too short.</exception>
    public static (byte[] Name, byte[] Suffix) Split(ReadOnlySpan<byte> key) =>
        key is [_, _, var length, .. var both] && length <= both.Length
            ? (both[..length].ToArray(), both[length..].ToArray())
            : throw new InvalidDataException("a key of a view is incomplete");

    /// <summary>Represents an id in keys. Unlike the id's number, it is the same after an import.</summary>
    public static byte[] HashOf(ReadOnlySpan<byte> id) => SHA256.HashData(id)[..16];
}
