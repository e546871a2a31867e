using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using RaftAkka.Access;

namespace RaftAkka.Inbound;

/// <summary>
/// Checks every frame of one connection before Akka.Remote reads it. Akka.Remote deserializes a message, and
/// so creates any type that the message names, before it checks anything else. The first frame must be the
/// handshake. With <see cref="InboundRules.OnlyRaft"/>, only Raft messages pass, and only from the address in
/// the handshake to the groups' actors: no system messages, no other serializers, no remote deployment. With
/// TLS, a Raft message also needs a role (<see cref="AccessCheck"/>).
/// </summary>
/// <param name="rules">The rules of the transport.</param>
/// <param name="caller">The IP address of an incoming connection; null for an outgoing one.</param>
/// <param name="access">The access rules for this connection.</param>
/// <param name="certificate">The peer's certificate if it must name the host of a server; otherwise null.</param>
internal sealed class InboundGate(
    InboundRules rules, IPAddress? caller, AccessCheck access, X509Certificate2? certificate = null)
{
    // The ids of Akka's commands, which are part of its wire format.
    private const int Associate = 1;
    private const int Disassociate = 2;
    private const int Heartbeat = 3;
    private const int DisassociateShuttingDown = 4;
    private const int DisassociateQuarantined = 5;
    private const int ChildName = 2;

    private static readonly byte[] ShuttingDown = [0x12, 2, 8, DisassociateShuttingDown];

    private byte[]? _origin;
    private bool _isSelection;
    private volatile bool _isShared;

    // Why messages between servers are dropped: empty while the DNS lookup is pending, null if they are
    // accepted.
    private volatile string? _peerRefusal;

    /// <summary>The address in the other side's handshake; null before the handshake.</summary>
    public Address? Origin { get; private set; }

    /// <summary>The other side's incarnation id, from its handshake.</summary>
    public ulong Uid { get; private set; }

    /// <summary>
    /// Whether a server's handshake names a host that needs a DNS lookup, to check that the connection comes
    /// from that host. No messages between servers pass until <see cref="OnHostFound"/>.
    /// </summary>
    public bool HasUnknownHost { get; private set; }

    /// <summary>
    /// Whether the handshake claims a server's address that is not confirmed, or not yet, as the caller's.
    /// </summary>
    public bool DoubtsOrigin => _peerRefusal is not null;

    /// <summary>Whether the other side has sent more than a handshake and heartbeats.</summary>
    public bool HasMessages { get; private set; }

    /// <summary>The bytes to pass to Akka instead of the last frame.</summary>
    public byte[] Replacement { get; private set; } = [];

    /// <summary>Why the last frame was dropped.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>
    /// Whether Akka has to remember the other system after the connection has closed, because of system messages. Raft sends none,
    /// but the application may.
    /// </summary>
    public bool HasLastingState => !rules.OnlyRaft && (Origin is not { } peer || rules.ApplicationPeers.Contains(peer));

    /// <summary>Whether the connection has carried a message of the application, in any direction.</summary>
    public bool IsShared => _isShared;

    /// <summary>Call with each frame that this system sends, on any thread.</summary>
    public void OnSending(ReadOnlySpan<byte> frame) => FindApplicationMessage(frame);

    /// <summary>Call, on any thread, when the DNS lookup of the handshake's host name has finished.</summary>
    /// <param name="refusal">Why the connection does not come from that host; null if it does.</param>
    public void OnHostFound(string? refusal) => _peerRefusal = refusal;

    /// <summary>Decides what to do with a frame.</summary>
    public Verdict Check(ReadOnlySpan<byte> frame)
    {
        ReadOnlySpan<byte> payload = default, instruction = default;
        var hasInstruction = false;   // Akka obeys an instruction before it looks for a payload, even an empty one.
        var fields = new ProtoFields(frame);
        while (fields.Next())
        {
            if (fields.Field == 1) payload = fields.ReadBytes();
            if (fields.Field != 2) continue;

            instruction = fields.ReadBytes();
            hasInstruction = true;
        }

        if (fields.IsMalformed || payload.IsEmpty != hasInstruction) return Close("sent an invalid Akka.Remote frame");
        if (hasInstruction) return OnInstruction(instruction);
        if (Origin is null) return Close("sent a message before the handshake");

        HasMessages = true;
        FindApplicationMessage(frame);
        return OnContainer(payload);
    }

    private void FindApplicationMessage(ReadOnlySpan<byte> frame)
    {
        if (rules.OnlyRaft || _isShared || Origin is not { } peer || !ApplicationPeers.HasApplicationMessage(frame)) return;

        rules.ApplicationPeers.Add(peer);
        _isShared = true;
    }

    private Verdict OnInstruction(ReadOnlySpan<byte> instruction)
    {
        var command = 0UL;
        ReadOnlySpan<byte> handshake = default;
        var fields = new ProtoFields(instruction);
        while (fields.Next())
        {
            if (fields.Field == 1) command = fields.ReadVarint();
            else if (fields.Field == 2) handshake = fields.ReadBytes();
        }

        if (fields.IsMalformed) return Close("sent an invalid Akka.Remote frame");
        switch (command)
        {
            case Associate:
                return Origin is null ? OnHandshake(handshake) : Close("sent a second handshake");

            // After a plain disassociate, Akka keeps an actor for the peer for days. If that state is not
            // needed, tell Akka that the peer is shutting down.
            case Disassociate when !HasLastingState:
                Replacement = ShuttingDown;
                return Verdict.Replace;

            case Heartbeat or Disassociate or DisassociateShuttingDown or DisassociateQuarantined:
                return Origin is null && caller is not null ? Close("did not begin with the handshake") : Verdict.Pass;

            default:
                return Close("sent an unknown Akka.Remote command");
        }
    }

    private Verdict OnHandshake(ReadOnlySpan<byte> handshake)
    {
        ReadOnlySpan<byte> address = default;
        var fields = new ProtoFields(handshake);
        while (fields.Next())
        {
            if (fields.Field == 1) address = fields.ReadBytes();
            else if (fields.Field == 2) Uid = fields.ReadFixed64();
        }

        if (fields.IsMalformed || Handshake.ReadAddress(address) is not { } origin
            || (rules.OnlyRaft && origin.Protocol != rules.Own.Protocol))
            return Close("sent a handshake without a valid address");
        if (caller is not null && rules.RefusalOf(origin) is { } refusal) return Close(refusal);
        if (certificate is not null && rules.RefusalOf(origin, certificate) is { } wrong) return Close(wrong);

        (Origin, _origin) = (origin, InboundRules.PrefixOf(origin));
        return caller is not null && rules.ChecksHostOf(origin) ? CheckHost(origin, caller) : Verdict.Pass;
    }

    // Checks that a server connects from the host that it claims. Only Raft's messages need this proof;
    // Akka's other messages may come from anywhere.
    private Verdict CheckHost(Address origin, IPAddress from)
    {
        if (!InboundRules.TryReadIp(origin, out var stated))
        {
            HasUnknownHost = certificate is null;
            if (HasUnknownHost) _peerRefusal = "";
            return Verdict.Pass;
        }

        var own = from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from;
        if (!stated.Equals(own)) _peerRefusal = InboundRules.FromElsewhere(origin, own, stated);
        return _peerRefusal is { } refusal && rules.OnlyRaft ? Close(refusal) : Verdict.Pass;
    }

    private Verdict OnContainer(ReadOnlySpan<byte> container)
    {
        ReadOnlySpan<byte> envelope = default;
        bool hasAck = false, hasEnvelope = false;
        var fields = new ProtoFields(container);
        while (fields.Next())
        {
            if (fields.Field == 1) hasAck = true;
            if (fields.Field != 2) continue;

            envelope = fields.ReadBytes();
            hasEnvelope = true;
        }

        if (fields.IsMalformed || (hasEnvelope && envelope.IsEmpty)) return Close("sent an invalid Akka.Remote message");
        if (!rules.OnlyRaft) return hasEnvelope ? OnAnyEnvelope(envelope) : Verdict.Pass;
        if (!hasEnvelope) return Verdict.Ignore;   // An acknowledgement of system messages, of which none were sent.

        var verdict = OnEnvelope(envelope);
        if (verdict is Verdict.Replace or Verdict.Deny) return ReplaceMessage(envelope, verdict);
        if (verdict != Verdict.Pass || !hasAck) return verdict;

        // Remove the acknowledgement: a wrong one makes Akka quarantine the peer for days, and Raft does not need it.
        Replacement = Handshake.WithoutAck(envelope);
        return Verdict.Replace;
    }

    // In a system that also receives other messages, only Raft messages are checked for a role and for a
    // forged sender.
    private Verdict OnAnyEnvelope(ReadOnlySpan<byte> envelope)
    {
        ReadOnlySpan<byte> message = default, sender = default;
        var fields = new ProtoFields(envelope);
        while (fields.Next())
        {
            if (fields.Field == 2) message = fields.ReadBytes();
            else if (fields.Field == 4) sender = fields.ReadBytes();
        }

        if (fields.IsMalformed || !TryPath(sender, out sender) || !Payload.TryRead(message, out var payload))
            return Close("sent an invalid Akka.Remote message");

        // Unwrap nested actor selections, because Akka delivers those, too.
        var selections = 0;
        for (; payload.Serializer == Payload.Selections; selections++)
            if (!Payload.TryReadSelected(payload.Message, out payload)) return Close("sent an invalid Akka.Remote message");
        if (payload.Serializer != Payload.RaftMessages || !KnownMessages.TryFind(payload.Manifest, out var required)) return Verdict.Pass;
        if (selections > 1) return Close("sent a Raft message in a selection inside a selection");
        if (IsForged(sender))
        {
            Reason = $"a Raft message with a forged sender, {Printable(sender)}";
            return Verdict.Drop;
        }

        if (required == Roles.Peer && _peerRefusal is { } refusal)
        {
            Reason = $"a message between servers: its sender {refusal}";
            return refusal.Length == 0 ? Verdict.Ignore : Verdict.Drop;   // Servers repeat their messages.
        }

        _isSelection = selections == 1;
        var verdict = CheckAccess(payload, required, _peerRefusal is null ? sender : default, rules.GroupBytes);
        return verdict is Verdict.Replace or Verdict.Deny ? ReplaceMessage(envelope, verdict) : verdict;
    }

    private Verdict ReplaceMessage(ReadOnlySpan<byte> envelope, Verdict verdict)
    {
        var (manifest, message) = access.Replacement;
        Replacement = Handshake.WithoutAck(Handshake.WithMessage(envelope, _isSelection, Payload.RaftMessages, manifest, message));
        return verdict;
    }

    private Verdict OnEnvelope(ReadOnlySpan<byte> envelope)
    {
        ReadOnlySpan<byte> recipient = default, message = default, sender = default;
        var sequence = 0UL;
        var fields = new ProtoFields(envelope);
        while (fields.Next())
        {
            switch (fields.Field)
            {
                case 1: recipient = fields.ReadBytes(); break;
                case 2: message = fields.ReadBytes(); break;
                case 4: sender = fields.ReadBytes(); break;
                case 5: sequence = fields.ReadFixed64(); break;
            }
        }

        if (fields.IsMalformed || !TryPath(recipient, out recipient) || !TryPath(sender, out sender))
            return Close("sent an invalid Akka.Remote message");
        if (sequence != ulong.MaxValue) return Drop("a system message");
        if (IsForged(sender)) return Drop($"a message with a forged sender, {Printable(sender)}");
        if (!recipient.StartsWith(rules.OwnPrefix)) return Drop($"a message for {Printable(recipient)} in another "
            + "actor system");
        return OnMessage(message, recipient[rules.OwnPrefix.Length..], sender);
    }

    private Verdict OnMessage(ReadOnlySpan<byte> message, ReadOnlySpan<byte> path, ReadOnlySpan<byte> sender)
    {
        if (!Payload.TryRead(message, out var payload)) return Close("sent an invalid Akka.Remote message");
        _isSelection = payload.Serializer == Payload.Selections;
        if (_isSelection)
            return path is [] or [(byte)'/'] ? OnSelection(payload.Message, sender) : Drop($"a selection for {Printable(path)}");
        if (!IsAllowed(payload, out var required)) return Drop(payload);

        // Refuse "..": Akka resolves it, so the path could lead out of the group.
        if (!IsBelow(path, "/user"u8) || path.IndexOf("/.."u8) >= 0) return Drop($"a message for {Printable(path)}");

        // A reply needs no role, and may also be addressed to a client actor outside the groups.
        var names = path["/user/"u8.Length..];
        var group = names.IndexOf((byte)'/') is >= 0 and var end ? names[..end] : names;
        return rules.OnlyReplies || required == Roles.None || rules.IsGroup(group)
            ? CheckAccess(payload, required, sender, group)
            : DropUnlessAnnounced(group, $"a message for {Printable(path)}");
    }

    private Verdict OnSelection(ReadOnlySpan<byte> selection, ReadOnlySpan<byte> sender)
    {
        ReadOnlySpan<byte> message = default, group = default;
        var names = 0;
        var fields = new ProtoFields(selection) { Repeated = 2 };
        while (fields.Next())
        {
            if (fields.Field == 1) message = fields.ReadBytes();
            else if (fields.Field != 2) continue;
            else if (NameOf(fields.ReadBytes()) is not { IsEmpty: false } name || (++names == 1 && !name.SequenceEqual("user"u8)))
                return Drop("a selection of other actors");
            else if (names == 2 && !rules.IsGroup(group = name))
                return DropUnlessAnnounced(group, "a message for a group that this server does not have");
        }

        if (fields.IsMalformed || !Payload.TryRead(message, out var payload)) return Close("sent an invalid "
            + "Akka.Remote message");
        if (names < 2) return Drop("a selection of other actors");
        return IsAllowed(payload, out var required) ? CheckAccess(payload, required, sender, group) : Drop(payload);
    }

    private Verdict CheckAccess(in Payload payload, Roles required, ReadOnlySpan<byte> sender, ReadOnlySpan<byte> group)
    {
        var isReply = required == Roles.None;
        var hosted = isReply ? rules.Hosted.OwnerOf(group) : rules.Hosted.Find(group);
        if (!isReply && hosted is { IsPaused: true }) return Verdict.Ignore;
        if (isReply && hosted is null && rules.Hosted.HaveAccessRules) return Drop($"a reply for {Printable(group)}");

        var isForwarded = !sender.IsEmpty && rules.IsForwarder(Origin!, sender[_origin!.Length..], group);
        var verdict = access.Check(payload.Manifest, payload.Message, required, isForwarded, hosted);
        if (verdict is Verdict.Drop or Verdict.Deny) Reason = $"a message that is not permitted: {access.Reason}";
        return verdict;
    }

    // Empty unless an element of a selection names a single child.
    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> element)
    {
        var kind = 0UL;
        ReadOnlySpan<byte> name = default;
        var fields = new ProtoFields(element);
        while (fields.Next())
        {
            if (fields.Field == 1) kind = fields.ReadVarint();
            else if (fields.Field == 2) name = fields.ReadBytes();
        }

        return fields.IsMalformed || kind != ChildName || name.SequenceEqual(".."u8) ? default : name;
    }

    private bool IsAllowed(in Payload payload, out Roles required)
    {
        required = Roles.Peer;
        if (payload.Serializer != Payload.RaftMessages) return payload.IsKeepAlive;

        // Replies are the messages that need no role.
        return KnownMessages.TryFind(payload.Manifest, out required) && (!rules.OnlyReplies || required == Roles.None);
    }

    // Reads the path from an actor reference.
    private static bool TryPath(ReadOnlySpan<byte> reference, out ReadOnlySpan<byte> path)
    {
        path = default;
        var fields = new ProtoFields(reference);
        while (fields.Next())
            if (fields.Field == 1) path = fields.ReadBytes();
        return !fields.IsMalformed;
    }

    private bool IsForged(ReadOnlySpan<byte> sender) => !sender.IsEmpty && !IsBelow(sender, _origin);

    private static bool IsBelow(ReadOnlySpan<byte> path, ReadOnlySpan<byte> above) =>
        path.Length > above.Length && path[above.Length] == '/' && path.StartsWith(above);

    private Verdict Drop(in Payload payload) => Drop(
        $"a message that is not one of Raft's: serializer {payload.Serializer}, manifest '{Printable(payload.Manifest)}'");

    // Drop silently if the group is still starting here. Other servers cannot know that, and they repeat
    // their messages.
    private Verdict DropUnlessAnnounced(ReadOnlySpan<byte> group, string what) =>
        rules.Hosted.Find(group) is { IsAnnounced: true } ? Verdict.Ignore : Drop(what);

    private Verdict Drop(string what)
    {
        Reason = $"{what}. This node accepts only Raft messages (akka.remote.dot-netty.tcp.inbound-messages)";
        return Verdict.Drop;
    }

    private Verdict Close(string what)
    {
        Reason = what;
        return Verdict.Close;
    }

    // Untrusted bytes for a log line: unprintable characters become '?', and the length is limited.
    private static string Printable(ReadOnlySpan<byte> text)
    {
        const int LengthMax = 80;
        var printable = new StringBuilder();
        foreach (var one in text[..Math.Min(text.Length, LengthMax)]) printable.Append(one is >= 32 and < 127 ? (char)one : '?');
        return text.Length > LengthMax ? $"{printable}..." : printable.ToString();
    }
}
