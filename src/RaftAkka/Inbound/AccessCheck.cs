using System.Text;
using RaftAkka.Access;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;

namespace RaftAkka.Inbound;

/// <summary>
/// Applies the access rules to the Raft messages of one connection. A request that is not permitted reaches no actor. A <see
/// cref="RequestDenied"/> takes its place, so that the client gets an answer.
/// </summary>
/// <param name="identity">The other side's certificate or IP address, which a client cannot choose.</param>
/// <param name="grant">What the other side may do; null without TLS, when everything is permitted.</param>
/// <param name="isForClients">Whether the connection came in at the address for clients only.</param>
internal sealed class AccessCheck(string identity, Grant? grant, bool isForClients = false)
{
    /// <summary>The message to pass to the actor in place of the last one.</summary>
    public (string Manifest, byte[] Bytes) Replacement { get; private set; }

    /// <summary>Why the last message was not permitted.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>Decides what to do with a message.</summary>
    /// <param name="manifest">The manifest of a known message.</param>
    /// <param name="message">The message's bytes.</param>
    /// <param name="required">The role that the message requires.</param>
    /// <param name="isForwarded">Whether the etcd endpoint of a member sends it, which has checked its own caller.</param>
    public Verdict Check(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message, Roles required, bool isForwarded = false)
    {
        if (isForClients && required == Roles.Peer)
        {
            Reason = "this address is only for clients (raft.listen-clients)";
            return Verdict.Drop;
        }

        // A member has all data, and can write the log as the leader. So this gives it no new rights.
        var limits = isForwarded && grant?.Has(Roles.Peer) is true ? null : grant;
        if (limits is not null && !limits.Has(required)) return Deny(manifest, message, required);
        if (manifest.SequenceEqual("cc1"u8) || manifest.SequenceEqual("ob1"u8)) return AddIdentity(manifest, message);
        return limits?.DependsOnRequest(required) == true ? CheckEach(limits, manifest, message, required) : Verdict.Pass;
    }

    private Verdict Deny(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message, Roles required)
    {
        Reason = grant!.Explain(required);
        if (required == Roles.Peer) return Verdict.Drop;   // Servers do not wait for answers.

        var (batch, _) = Read(manifest, message);
        return Deny(new RequestDenied(batch, Reason));
    }

    private Verdict Deny(RequestDenied denied)
    {
        Replacement = (Manifests.RequestDenied, ControlMessages.Write(Manifests.RequestDenied, denied));
        return Verdict.Deny;
    }

    // The session also refuses a batch that is invalid here, as it decodes the same bytes.
    private Verdict CheckEach(Grant limited, ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message, Roles required)
    {
        var (batch, payload) = Read(manifest, message);
        if (!CommandBatch.TryDecode(payload, out var commands)) return Verdict.Pass;

        var lacking = Roles.None;
        var denied = new List<SequenceNumber>();
        foreach (var command in commands.Commands)
        {
            var missing = limited.MissingFor(required, command.Body.Span);
            if (missing == Roles.None || denied.Count == WireLimits.CausesMax) continue;
            if (lacking == Roles.None) lacking = missing;
            if (missing == lacking) denied.Add(command.Sequence);   // One reason for all. The client repeats the others.
        }

        if (denied.Count == 0) return Verdict.Pass;

        Reason = limited.Explain(lacking);
        return Deny(new RequestDenied(batch, Reason) { Causes = denied });
    }

    // Encodes the message again. Fields that are appended to unread bytes could become a part of the client's last field.
    private Verdict AddIdentity(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message)
    {
        try
        {
            var name = Encoding.ASCII.GetString(manifest);
            var request = ControlMessages.Read(name, message.ToArray()) switch
            {
                ConnectClient connect => connect with { Identity = identity, IsExternal = isForClients },
                OpenBackup open => open with { Identity = identity },
                var other => other,
            };
            Replacement = (name, ControlMessages.Write(name, request));
            return Verdict.Replace;
        }
        catch (WireFormatException e)
        {
            Reason = e.Message.TrimEnd('.');
            return Verdict.Drop;
        }
    }

    // The serializer's own decoders: another one might read the same bytes differently.
    private static (long Batch, ReadOnlyMemory<byte> Payload) Read(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message)
    {
        try
        {
            var bytes = message.ToArray();
            switch (Encoding.ASCII.GetString(manifest))
            {
                case Manifests.SendCommands:
                    var commands = BatchCodec.DecodeCommands(bytes);
                    return (commands.Batch, commands.Payload);
                case Manifests.SendQueries:
                    var queries = BatchCodec.DecodeQueries(bytes);
                    return (queries.Batch, queries.Payload);
                case Manifests.RegisterSession:
                    return (((RegisterSession)ControlMessages.Read(Manifests.RegisterSession, bytes)).Batch, default);
                default:
                    return default;
            }
        }
        catch (WireFormatException)
        {
            return default;   // The serializer drops the message for the same reason.
        }
    }
}
