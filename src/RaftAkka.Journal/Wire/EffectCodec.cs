using System.Text.Unicode;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Persistence.Wire;

/// <summary>
/// The kinds of <see cref="ProjectionEffect"/> in bytes. The numbers are part of the format.
/// </summary>
internal enum EffectCode
{
    Emit = 0,
    Add = 1,
    Skip = 2,
    Fail = 3,
    EditReminders = 4,
}

/// <summary>The bytes of an effect are its kind, a name, a value and a sequence number.</summary>
internal static class EffectCodec
{
    public static byte[] Encode(IReadOnlyList<ProjectionEffect> effects)
    {
        using var fields = new Packer();
        using var amount = new Packer();
        foreach (var effect in effects)
            switch (effect)
            {
                case EmitEvent emit:
                    Write(fields, EffectCode.Emit, emit.Id.Span, emit.Event.Span);
                    break;
                case AddToTotal add:
                    Write(fields, EffectCode.Add, add.Key.Span, Amounts.Write(amount, add.Amount));
                    break;
                case RecordSkip skip:
                    Write(fields, EffectCode.Skip, skip.Id.Span, skip.Details.Span, skip.SequenceNr);
                    break;
                case RecordFailure failure:
                    Write(fields, EffectCode.Fail, [], failure.Text.Span);
                    break;
                case EditReminders edit:
                    Write(fields, EffectCode.EditReminders, edit.Id.Span, edit.Edits.Span, edit.Offset);
                    break;
                default:
                    throw new ArgumentException($"{effect.GetType().Name} has no bytes.", nameof(effects));
            }

        return fields.ToArray();
    }

    /// <exception cref="InvalidDataException">An effect is invalid, or there are too many.</exception>
    public static List<ProjectionEffect> Decode(ReadOnlyMemory<byte> bytes)
    {
        var effects = new List<ProjectionEffect>();
        for (var fields = new Unpacker(bytes.Span); fields.HasMore;)
        {
            if (effects.Count == JournalLimits.WriteEventsMax)
                throw new InvalidDataException($"there are over {JournalLimits.WriteEventsMax} effects");

            var kind = (EffectCode)fields.Number((long)EffectCode.EditReminders);
            var name = fields.BytesOf(bytes, JournalLimits.IdBytesMax);
            effects.Add(Read(kind, name, value: fields.BytesOf(bytes), sequenceNr: fields.Number()));
        }

        return effects;
    }

    private static void Write(
        Packer to, EffectCode kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, long sequenceNr = 0) =>
        to.Number((long)kind).Bytes(name).Bytes(value).Number(sequenceNr);

    private static ProjectionEffect Read(
        EffectCode kind, ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> value, long sequenceNr)
    {
        if (!Utf8.IsValid(name.Span)) throw new InvalidDataException("an id or a key is no UTF-8");
        if (kind == EffectCode.Emit) EventFields.Of(value.Span).CheckTags();
        if (kind is EffectCode.Skip or EffectCode.Fail && value.Length > JournalLimits.FailureBytesMax)
            throw new InvalidDataException($"an error's text has {value.Length} bytes");

        return kind switch
        {
            EffectCode.Emit => new EmitEvent(name, value),
            EffectCode.Add => new AddToTotal(name, Amounts.Read(value.Span)),
            EffectCode.Skip => new RecordSkip(name, sequenceNr, value),
            EffectCode.EditReminders => new EditReminders(name, value) { Offset = sequenceNr },
            _ => new RecordFailure(value),
        };
    }
}
