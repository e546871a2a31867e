using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Digests;

/// <summary>
/// The server asks the machine for a digest, right after the entry that the leader has chosen. Answered with
/// <see cref="DigestComputed"/>.
/// </summary>
internal sealed record CaptureDigest(AskDigest Ask) : INoSerializationVerificationNeeded
{
    /// <summary>
    /// Set only by the replay check: the <see cref="Digest.Format"/> that the check can compare. Such a
    /// request waits for a running digest to finish, and the server sends the machine no entries until it is
    /// answered.
    /// </summary>
    public string? RequiredFormat { get; init; }
}

/// <summary>The digest for a comparison, and how long its capture and hashing took.</summary>
internal sealed record DigestComputed(AskDigest Ask, Digest Digest, TimeSpan Duration = default)
    : INoSerializationVerificationNeeded;

/// <summary>The machine passes a captured state to a <see cref="DigestWorker"/>, which disposes it.</summary>
internal sealed record HashState(
    AskDigest Ask, ISnapshotSource State, string Format, bool IsCanonical, TimeSpan Since)
    : INoSerializationVerificationNeeded;

/// <summary>The server is outvoted: its machine must answer nothing until it restores a snapshot.</summary>
internal sealed record SuspendMachine
{
    public static readonly SuspendMachine Instance = new();
}
