using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Server.Healing;

/// <summary>A running server tells its node of damage to its log that no snapshot can mend.</summary>
internal sealed record GiveUpLog(FoundDamage Damage) : INoSerializationVerificationNeeded;

/// <summary>A running server tells its node of damage to its live state, which others can replace.</summary>
/// <param name="Damage">The engine's error, which names the file.</param>
internal sealed record GiveUpState(StorageException Damage) : INoSerializationVerificationNeeded;
