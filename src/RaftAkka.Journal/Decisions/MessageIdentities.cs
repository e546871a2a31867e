using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// Assigns to a decision's messages and reminders their <see cref="StoredReminder.Identity"/>, from feature
/// level 7 on. The hash covers no time, offset or revision, so a decision that is made again after a restore
/// produces the same identities. Other services store them, so the hashed bytes must never change.
/// </summary>
/// <remarks>
/// The hashes are unique, because between two erases of an id, each cause has only one decision that sends
/// messages: that decision acknowledges the handled message, or uses up the caller's key.
/// </remarks>
internal sealed class MessageIdentities(IStateReader state, Counters counters)
{
    private enum Cause
    {
        KeyOfCaller = 0,
        GeneratedKey = 1,
        Identity = 2,
        Token = 3,
    }

    /// <summary>Call it while the decision's own message is still pending.</summary>
    /// <param name="sender">The persistence id.</param>
    /// <param name="cause">The decision's command or message.</param>
    /// <param name="edits">Its edits, without the acknowledgement of its message.</param>
    public void Assign(ReadOnlySpan<byte> sender, DecisionCause cause, List<ReminderEdit> edits)
    {
        if (!counters.HasCatalog || !edits.Exists(edit => edit.Schedules)) return;

        using var fields = new Packer();
        Assign(Write(fields.Bytes(sender).Number(EraseMarks.Find(state, sender).Erases), cause), edits);
    }

    /// <param name="fields">Already contains the sender and the cause.</param>
    /// <param name="edits">All edits of that cause.</param>
    public static void Assign(Packer fields, List<ReminderEdit> edits)
    {
        var shared = fields.Length;
        using var sha = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        for (var index = 0; index < edits.Count; index++)
        {
            if (edits[index] is not { Schedules: true, Reminder: var sent }) continue;

            fields.Length = shared;
            fields.Number(index).Text(sent.Recipient).Bytes(TypeOf(sent.Message));
            sha.AppendData(fields.Written);
            sha.GetHashAndReset(hash);
            var identity = BinaryPrimitives.ReadUInt128BigEndian(hash);
            edits[index] = edits[index] with { Reminder = sent with { Identity = identity } };
        }
    }

    // Akka's JSON writes no manifest, and names the class in the payload.
    private static ReadOnlySpan<byte> TypeOf(byte[] message)
    {
        try
        {
            var fields = new Unpacker(MessageHeaders.Split(message, out _));
            fields.SignedNumber();
            if (fields.Bytes() is { IsEmpty: false } manifest) return manifest;

            var label = "\"$type\":\""u8;
            if (fields.Rest.IndexOf(label) is not (>= 0 and var at)) return [];

            var name = fields.Rest[(at + label.Length)..];
            return name[..Math.Max(name.IndexOf((byte)'"'), 0)];
        }
        catch (InvalidDataException)
        {
            return [];   // Servers have always accepted a message that no client can read.
        }
    }

    private Packer Write(Packer fields, DecisionCause cause)
    {
        // A restore can free a key. The fingerprint distinguishes a retry from a different command with that
        // key.
        if (cause is DecidedCommand(var key, var fingerprint, _))
            return fields.Number((long)(key.Expiry is null ? Cause.KeyOfCaller : Cause.GeneratedKey))
                .Text(key.Text).Bytes(fingerprint.Span);

        var handled = ((HandledMessage)cause).Reminder;
        return ReminderTable.Find(state, handled.Name())?.Reminder is { Identity: not null } pending
            ? pending.WriteIdentity(fields.Number((long)Cause.Identity))
            : fields.Number((long)Cause.Token).Number(handled.Token).Number(handled.Due);
    }
}
