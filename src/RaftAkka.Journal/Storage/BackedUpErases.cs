using RaftAkka.Operations;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Finds the erases in a backed-up log. <see cref="LaterErases"/> creates it by its name.</summary>
internal sealed class BackedUpErases : IJournalErases
{
    /// <summary>Reads what <see cref="Describe"/> has written.</summary>
    public static LaterErase Decode(ReadOnlyMemory<byte> data)
    {
        var fields = new Unpacker(data.Span);
        var (offset, isGone) = (fields.Number(), fields.Number(1) == 1);
        return new((EraseWithRecipients)RequestDecoder.Decode(fields.RestOf(data)), offset, isGone);
    }

    public RequestedErase? Find(ReadOnlyMemory<byte> command)
    {
        var erase = TryDecode(command) switch
        {
            EraseId old => new EraseWithRecipients(old.Id, []),
            EraseWithRecipients own => own,
            StoreAndErase write =>
                new EraseWithRecipients(write.Id, [write.Recipient]) { IsAggregate = true },
            _ => null,
        };
        return erase is null ? null : new(Convert.ToBase64String(erase.Id.Span), erase.Encode());
    }

    public IDiskStateMachine CreateMachine() => new JournalMachine();

    public byte[] Describe(RequestedErase erase, IStateReader later)
    {
        // The erase of release 0.8.0 names no recipients.
        var request = (EraseWithRecipients)RequestDecoder.Decode(erase.Request);
        if (request.Recipients is [] && AggregateRecipients.Find(new(request.Id), later) is [_, ..] known)
            request = request with { Recipients = known, IsAggregate = true };

        var id = request.Id.Span;
        using var fields = new Packer();
        fields.Number(EraseMarks.OffsetOf(later, id)).Number(IdRecord.Find(later, id) is null ? 1 : 0);
        return fields.Raw(request.Encode()).ToArray();
    }

    private static JournalRequest? TryDecode(ReadOnlyMemory<byte> command)
    {
        try
        {
            return RequestDecoder.Decode(command);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
