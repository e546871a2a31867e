using System.Text.Unicode;

namespace RaftAkka.Persistence.Wire;

/// <summary>The kinds of <see cref="ProjectionEffect"/>. The numbers are part of the format.</summary>
internal enum EffectType
{
    /// <summary>Appends the event in the value to the named id, with that id's next number.</summary>
    Emit = 0,

    /// <summary>Adds the amount in the value to the named total.</summary>
    Add = 1,

    /// <summary>
    /// Records a skipped event of the named id. The value is its offset, the time and the error.
    /// </summary>
    Skip = 2,

    /// <summary>The value is the <see cref="SliceOwner.Failure"/> until the worker stores again.</summary>
    Fail = 3,
}

/// <summary>One of the things that a worker stores with its offset.</summary>
internal readonly ref struct ProjectionEffect(
    EffectType kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, long sequenceNr = 0)
{
    /// <summary>Totals stop at this magnitude, so adding two never overflows.</summary>
    public const decimal TotalMax = 1e28m;

    public EffectType Kind { get; } = kind;

    public ReadOnlySpan<byte> Name { get; } = name;

    public ReadOnlySpan<byte> Value { get; } = value;

    public long SequenceNr { get; } = sequenceNr;

    public static ProjectionEffect Read(scoped ref Unpacker fields) => new(
        (EffectType)fields.Number((long)EffectType.Fail), fields.Bytes(JournalLimits.IdBytesMax),
        fields.Bytes(), fields.Number());

    public static EventFields EventOf(ReadOnlySpan<byte> value)
    {
        var fields = new Unpacker(value);
        return EventFields.Read(ref fields);
    }

    /// <summary>An amount is its 96 bits as three numbers from the lowest, its sign, and its scale.</summary>
    public static ReadOnlySpan<byte> WriteAmount(Packer to, decimal amount)
    {
        Span<int> bits = stackalloc int[4];
        decimal.GetBits(amount, bits);
        return to.Clear().Number((uint)bits[0]).Number((uint)bits[1]).Number((uint)bits[2])
            .Number(amount < 0 ? 1 : 0).Number(amount.Scale).Written;
    }

    public static decimal AmountOf(ReadOnlySpan<byte> value)
    {
        var fields = new Unpacker(value);
        var amount = new decimal(
            (int)fields.Number(uint.MaxValue), (int)fields.Number(uint.MaxValue),
            (int)fields.Number(uint.MaxValue), fields.Number() > 0, (byte)fields.Number(28));
        if (Math.Abs(amount) > TotalMax) throw new InvalidDataException("an amount is too large");

        return amount;
    }

    /// <exception cref="InvalidDataException">The command of a projection is invalid.</exception>
    public static void Check(in JournalCall command)
    {
        if (!ProjectionRecord.IsName(command.Name))
            throw new InvalidDataException("a projection's name is empty, too long, or has other characters");
        if (command.Kind == CallKind.RegisterProjection && command.To is 0 or > Slices.Count)
            throw new InvalidDataException($"a projection has {command.To} workers; expected 1 to 1024");
        if (command.Kind != CallKind.StoreOffset) return;

        var count = 0;
        for (var effects = new Unpacker(command.Data); effects.HasMore;)
        {
            var next = Read(ref effects);
            if (!Utf8.IsValid(next.Name)) throw new InvalidDataException("an id or a key is no UTF-8");
            if (next.Kind == EffectType.Emit) EventOf(next.Value).CheckTags();
            else if (next.Kind == EffectType.Add) AmountOf(next.Value);
            else if (next.Value.Length > JournalLimits.FailureBytesMax)
                throw new InvalidDataException($"an error's text has {next.Value.Length} bytes");
            if (++count > JournalLimits.WriteEventsMax)
                throw new InvalidDataException($"there are over {JournalLimits.WriteEventsMax} effects");
        }
    }

    public void WriteTo(Packer fields) =>
        fields.Number((long)Kind).Bytes(Name).Bytes(Value).Number(SequenceNr);
}
