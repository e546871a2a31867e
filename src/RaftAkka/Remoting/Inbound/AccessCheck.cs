using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using RaftAkka.Access;
using RaftAkka.Hosts;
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
    private readonly Dictionary<(LocalGroup, AccessRules?), Grant> _grantsOfGroups = [];

    /// <summary>The other side's certificate, for groups with access rules of their own; null without TLS.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The message to pass to the actor in place of the last one.</summary>
    public (string Manifest, byte[] Bytes) Replacement { get; private set; }

    /// <summary>Why the last checked message was not permitted.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>Decides what to do with a message.</summary>
    /// <param name="manifest">The manifest of a known message.</param>
    /// <param name="message">The message's bytes.</param>
    /// <param name="required">The role that the message requires.</param>
    /// <param name="isForwarded">
    /// Whether a member forwards the message for a caller that the member has already checked.
    /// </param>
    /// <param name="group">The receiving group; null if this system has no server of it.</param>
    public Verdict Check(
        ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message, Roles required, bool isForwarded = false, LocalGroup? group = null)
    {
        // A client in a server's actor system trusts every reply, so require the peer role for replies there.
        if (required == Roles.None && (isForClients || group?.Access is not null)) required = Roles.Peer;
        if (isForClients && required == Roles.Peer)
        {
            Reason = "this address is only for clients (raft.listen-clients)";
            return Verdict.Drop;
        }

        // Skip the checks for a request that a member forwards. This gives the member no new rights: it has
        // all data, and can write the log as the leader.
        var limits = GrantIn(group);
        if (isForwarded && limits?.Has(Roles.Peer) is true) limits = null;
        if (limits is not null && required == Roles.Peer && !limits.Has(required))
        {
            Reason = limits.Explain(required);
            return Verdict.Drop;   // Servers do not wait for answers.
        }

        if (MayDeny(limits, required) && DenialOf(limits, required, Read(manifest, message)) is { } denied) return Deny(denied);
        return manifest.SequenceEqual("cc1"u8) || manifest.SequenceEqual("ob1"u8) ? AddIdentity(manifest, message) : Verdict.Pass;
    }

    /// <summary>Applies the access rules to the request of a client in this process. Thread-safe.</summary>
    /// <returns>The message to pass to the actor.</returns>
    public object Admit(object request)
    {
        var required = RequiredRoles.Of(request.GetType());
        return MayDeny(grant, required) && DenialOf(grant, required, BatchOf(request)) is { } denied ? denied : WithIdentity(request);
    }

    private Grant? GrantIn(LocalGroup? group)
    {
        if (group is null || grant is null) return grant;

        var rules = group.Access;
        return _grantsOfGroups.GetValueOrDefault((group, rules)) ?? (_grantsOfGroups[(group, rules)] =
            (rules is null || Certificate is null ? grant : rules.GrantOf(Certificate)).At(group.Policy));
    }

    private static bool MayDeny([NotNullWhen(true)] Grant? limits, Roles required) =>
        limits is not null && (!limits.Has(required) || limits.DependsOnRequest(required));

    private Verdict Deny(RequestDenied denied)
    {
        Reason = denied.Reason;
        Replacement = (Manifests.RequestDenied, ControlMessages.Write(Manifests.RequestDenied, denied));
        return Verdict.Deny;
    }

    // A batch that cannot be decoded is not denied here: the session decodes the same bytes, and refuses it.
    private static RequestDenied? DenialOf(Grant limited, Roles required, (long Number, ReadOnlyMemory<byte> Payload) batch)
    {
        if (!limited.Has(required)) return new RequestDenied(batch.Number, limited.Explain(required));
        if (!CommandBatch.TryDecode(batch.Payload, out var commands)) return null;

        var lacking = Roles.None;
        var denied = new List<SequenceNumber>();
        foreach (var command in commands.Commands)
        {
            var missing = limited.MissingFor(required, command.Body.Span);
            if (missing == Roles.None || denied.Count == WireLimits.CausesMax) continue;
            if (lacking == Roles.None) lacking = missing;
            // One role per denial; the rest are resent.
            if (missing == lacking) denied.Add(command.Sequence);
        }

        return denied.Count == 0 ? null : new RequestDenied(batch.Number, limited.Explain(lacking)) { Causes = denied };
    }

    private object WithIdentity(object request) => request switch
    {
        ConnectClient connect => connect with { Identity = identity, IsExternal = isForClients },
        OpenBackup open => open with { Identity = identity },
        _ => request,
    };

    private static (long Number, ReadOnlyMemory<byte> Payload) BatchOf(object? request) => request switch
    {
        SendCommands commands => (commands.Batch, commands.Payload),
        SendQueries queries => (queries.Batch, queries.Payload),
        RegisterSession register => (register.Batch, default),
        _ => default,
    };

    // Decodes and re-encodes the message. If the identity were appended to unchecked bytes, it could become a
    // part of the client's last field.
    private Verdict AddIdentity(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message)
    {
        try
        {
            var name = Encoding.ASCII.GetString(manifest);
            Replacement = (name, ControlMessages.Write(name, WithIdentity(ControlMessages.Read(name, message.ToArray()))));
            return Verdict.Replace;
        }
        catch (WireFormatException e)
        {
            Reason = e.Message.TrimEnd('.');
            return Verdict.Drop;
        }
    }

    // Uses the serializer's own decoders, because another decoder might read the same bytes differently.
    private static (long Number, ReadOnlyMemory<byte> Payload) Read(ReadOnlySpan<byte> manifest, ReadOnlySpan<byte> message)
    {
        try
        {
            var bytes = message.ToArray();
            return BatchOf(Encoding.ASCII.GetString(manifest) switch
            {
                Manifests.SendCommands => BatchCodec.DecodeCommands(bytes),
                Manifests.SendQueries => BatchCodec.DecodeQueries(bytes),
                Manifests.RegisterSession => ControlMessages.Read(Manifests.RegisterSession, bytes),
                _ => null,
            });
        }
        catch (WireFormatException)
        {
            return default;   // The serializer drops the message for the same reason.
        }
    }
}
