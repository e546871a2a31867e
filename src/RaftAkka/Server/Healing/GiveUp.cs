using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Server.Healing;

/// <summary>A running server reports log damage to its node that no snapshot can repair.</summary>
internal sealed record GiveUpLog(FoundDamage Damage) : INoSerializationVerificationNeeded;

/// <summary>
/// A running server tells its node that its live state is damaged, and that other servers can replace it.
/// </summary>
/// <param name="Damage">The engine's error, which names the file.</param>
internal sealed record GiveUpState(StorageException Damage) : INoSerializationVerificationNeeded;
