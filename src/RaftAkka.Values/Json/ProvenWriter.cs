using System.Buffers;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Writes a message without decoding it, if an <see cref="ExactnessProof"/> shows that it comes back. To
/// decode and compare each event would cost several times as much as to write it.
/// </summary>
internal static class ProvenWriter
{
    private const ValueRole Role = ValueRole.Message;

    /// <returns>Null if the value needs the whole check, which also says why it refuses one.</returns>
    public static ReadOnlySequence<byte>? TryWrite(object? value, Type type, PlainJson plain)
    {
        try
        {
            var (shape, proof) = (plain.Shapes.Of(type), new ExactnessProof());
            var formats = proof.FormatsOf(value, shape);
            if (formats == ExactFormats.None) return null;

            var format = formats.HasFlag(ExactFormats.Plain) ? ExactFormats.Plain : ExactFormats.Fields;
            var bytes = format == ExactFormats.Plain
                ? plain.Write(value, type, Role, Strictness.Strict)
                : FieldWriter.Write(value, shape, Role, Strictness.Strict);
            if (proof.IsConfirmed(format)) return bytes;

            var copy = StoredValue.Of(bytes, Role).ReadBack(shape, type, Role);
            if (new ValueDiff(Role).Find(value, copy, shape) is not null) return null;

            proof.Confirm(format);
            return bytes;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
