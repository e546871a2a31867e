using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// An amount or a total is its 96 bits as three numbers from the lowest, its sign and its scale.
/// </summary>
internal static class Amounts
{
    /// <summary>Totals stop at this magnitude, so adding two never overflows.</summary>
    public const decimal Max = 1e28m;

    /// <summary>Replaces the buffer's bytes, and returns them.</summary>
    public static ReadOnlySpan<byte> Write(Packer to, decimal amount)
    {
        Span<int> bits = stackalloc int[4];
        decimal.GetBits(amount, bits);
        return to.Clear().Number((uint)bits[0]).Number((uint)bits[1]).Number((uint)bits[2])
            .Number(amount < 0 ? 1 : 0).Number(amount.Scale).Written;
    }

    public static decimal Read(ReadOnlySpan<byte> value)
    {
        var fields = new Unpacker(value);
        var amount = new decimal(
            (int)fields.Number(uint.MaxValue), (int)fields.Number(uint.MaxValue),
            (int)fields.Number(uint.MaxValue), fields.Number() > 0, (byte)fields.Number(28));
        if (Math.Abs(amount) > Max) throw new InvalidDataException("an amount is too large");

        return amount;
    }
}
