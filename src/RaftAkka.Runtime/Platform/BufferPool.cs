using System.Buffers;

namespace RaftAkka.Platform;

/// <summary>
/// Buffers from .NET's shared pool. A buffer has one owner, who returns it once and then keeps no reference.
/// Never use one for bytes that a user or a state machine may keep.
/// </summary>
internal static class BufferPool
{
    /// <summary>The value of all bytes in a returned buffer, with <see cref="PoisonsReturned"/>.</summary>
    public const byte Poison = 0xDB;

    /// <summary>
    /// Whether returned buffers are overwritten. Tests set the switch, so that a later use fails at once.
    /// </summary>
    public static bool PoisonsReturned { get; } =
        AppContext.TryGetSwitch("RaftAkka.PoisonReturnedBuffers", out var isOn) && isOn;

    /// <summary>Rents a buffer of at least this size. It is not zeroed.</summary>
    public static byte[] Rent(int bytes) => ArrayPool<byte>.Shared.Rent(bytes);

    public static void Return(byte[] buffer)
    {
        if (PoisonsReturned) buffer.AsSpan().Fill(Poison);
        ArrayPool<byte>.Shared.Return(buffer);
    }
}
