using System.Diagnostics.CodeAnalysis;
using System.Text;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>
/// A key or a value in a message: immutable, and compared by content. Pass a string or bytes in its place.
/// </summary>
public sealed class Bytes : IEquatable<Bytes>
{
    private readonly byte[] _bytes;

    private Bytes(byte[] bytes) => _bytes = bytes;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes;

    /// <summary>The bytes as text. Invalid UTF-8 becomes U+FFFD.</summary>
    public string Text => Encoding.UTF8.GetString(_bytes);

    /// <summary>Encodes a text as UTF-8.</summary>
    /// <exception cref="ArgumentException">The text has half of a surrogate pair.</exception>
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator Bytes?(string? text) => text is null ? null : new(Utf8.GetBytes(text));

    /// <summary>Copies bytes.</summary>
    [return: NotNullIfNotNull(nameof(bytes))]
    public static implicit operator Bytes?(byte[]? bytes) => bytes is null ? null : new([.. bytes]);

    /// <summary>Copies bytes.</summary>
    public static implicit operator Bytes(ReadOnlyMemory<byte> bytes) => new(bytes.ToArray());

    /// <summary>Whether both have the same content.</summary>
    public static bool operator ==(Bytes? left, Bytes? right) => Equals(left, right);

    /// <summary>Whether the contents differ.</summary>
    public static bool operator !=(Bytes? left, Bytes? right) => !Equals(left, right);

    /// <inheritdoc/>
    public bool Equals(Bytes? other) => other is not null && _bytes.AsSpan().SequenceEqual(other._bytes);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Bytes);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.AddBytes(_bytes);
        return hash.ToHashCode();
    }

    /// <inheritdoc cref="Text"/>
    public override string ToString() => Text;
}
