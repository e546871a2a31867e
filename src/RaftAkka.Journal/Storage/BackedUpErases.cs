using RaftAkka.Operations;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Finds the erases in a backed-up log. <see cref="LaterErases"/> creates it by its name.</summary>
internal sealed class BackedUpErases : IJournalErases
{
    // The first field of a command's data is one of these tags.
    private const int EraseTag = 0, HashesTag = 1;

    private const int HashesMax = 1000;

    /// <summary>Applies the data of one command that <see cref="Describe"/> has written.</summary>
    public static void Apply(ReadOnlyMemory<byte> data, RepeatedErases erases, ErasedKeys keys)
    {
        var fields = new Unpacker(data.Span);
        if (fields.Number(HashesTag) == HashesTag)
        {
            while (fields.HasMore) keys.Add(KeyHash.Read(ref fields));
            return;
        }

        var (offset, isGone) = (fields.Number(), fields.Number(1) == 1);
        erases.Add(new((EraseWithRecipients)RequestDecoder.Decode(fields.RestOf(data)), offset, isGone));
    }

    public RequestedErase? Find(ReadOnlyMemory<byte> command)
    {
        var erase = TryDecode(command) switch
        {
            EraseId old => old.ToErase(),
            EraseWithRecipients own => own,
            StoreAndErase write => write.ToErase(),
            _ => null,
        };
        return erase is null ? null : new(Convert.ToBase64String(erase.Id.Span), erase.Encode());
    }

    public IDiskStateMachine CreateMachine() => new JournalMachine();

    // The restored state lacks the idempotency keys of the lost commands, whose retries would bring erased
    // data back. A key's hash does not reveal its id, so this method copies all hashes. That is safe, because
    // each one belongs to an erase that the restored state has or repeats.
    public List<byte[]> Describe(List<RequestedErase> erases, IStateReader later) =>
    [
        .. erases.Select(erase => Encode(erase, later)),
        .. ErasedKeys.ReadAll(later).Chunk(HashesMax).Select(Encode),
    ];

    private static byte[] Encode(KeyHash[] hashes)
    {
        using var fields = new Packer();
        fields.Number(HashesTag);
        foreach (var hash in hashes) hash.WriteTo(fields);
        return fields.ToArray();
    }

    private static byte[] Encode(RequestedErase erase, IStateReader later)
    {
        // An erase of release 0.8.0 lists no recipients, so look them up in the catalog.
        var request = (EraseWithRecipients)RequestDecoder.Decode(erase.Request);
        if (request.Recipients is [] && AggregateRecipients.Find(new(request.Id), later) is [_, ..] known)
            request = request with { Recipients = known, IsAggregate = true };

        var id = request.Id.Span;
        using var fields = new Packer();
        fields.Number(EraseTag);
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
