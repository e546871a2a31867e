using System.Text.Unicode;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;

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
    Send = 5,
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
                    Write(fields, EffectCode.Emit, emit.Id.Span, emit.Event.Span, emit.Offset);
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
                case SendMessages send:
                    var value = amount.Clear().Number(send.Fingerprint).Raw(send.Edits.Span).Written;
                    Write(fields, EffectCode.Send, send.Id.Span, value, send.Offset);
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

            var kind = (EffectCode)fields.Number((long)EffectCode.Send);
            var name = fields.BytesOf(bytes, JournalLimits.IdBytesMax);
            effects.Add(Read(kind, name, value: fields.BytesOf(bytes), sequenceNr: fields.Number()));
        }

        return effects;
    }

    /// <summary>The list of handled events, and then the effects.</summary>
    public static byte[] Encode(IReadOnlyList<HandledOffset> handled, IReadOnlyList<ProjectionEffect> effects)
    {
        using var list = new Packer();
        var last = 0L;
        foreach (var (offset, count, slice) in handled)
        {
            list.Number(offset - last).Number(count);
            if (count > 0) list.Number(slice);
            last = offset;
        }

        using var fields = new Packer();
        return fields.Bytes(list.Written).Raw(Encode(effects)).ToArray();
    }

    /// <exception cref="InvalidDataException">
    /// The list is invalid, or does not match the command's offset and effects.
    /// </exception>
    public static StoreOffset DecodeListed(in RequestFrame frame)
    {
        var fields = new Unpacker(frame.Data.Span);
        var list = new Unpacker(fields.Bytes());
        var effects = Decode(fields.RestOf(frame.Data));
        var (handled, offset, rest) = (new List<HandledOffset>(), 0L, effects.Count);
        while (list.HasMore)
        {
            offset += list.Number(frame.N2 - offset);
            var count = (int)list.Number(rest);
            handled.Add(new HandledOffset(offset, count, count > 0 ? (int)list.Number(Slices.Count - 1) : 0));
            rest -= count;
        }

        return new StoreOffset(frame.Name, Worker: frame.N3, Token: frame.N5, Offset: frame.N2, effects)
        {
            Handled = handled,
        };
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
            EffectCode.Emit => new EmitEvent(name, value) { Offset = sequenceNr },
            EffectCode.Add => new AddToTotal(name, Amounts.Read(value.Span)),
            EffectCode.Skip => new RecordSkip(name, sequenceNr, value),
            EffectCode.EditReminders => new EditReminders(name, value) { Offset = sequenceNr },
            EffectCode.Send => ReadSend(name, value, offset: sequenceNr),
            _ => new RecordFailure(value),
        };
    }

    private static SendMessages ReadSend(ReadOnlyMemory<byte> id, ReadOnlyMemory<byte> value, long offset)
    {
        var fields = new Unpacker(value.Span);
        var send = new SendMessages(id, offset, Fingerprint: fields.Number(), fields.RestOf(value));
        return offset < Gaps.Limit && ReminderEdit.ReadAll(send.Edits.Span).TrueForAll(edit => edit.Schedules)
            ? send
            : throw new InvalidDataException("a message has an invalid offset or action");
    }
}
