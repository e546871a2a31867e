using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

// Servers of different versions apply a command in the same way, or the older ones suspend.
public sealed partial class KeyValueMachine : IFeatureLevels
{
    /// <inheritdoc/>
    public byte FeatureLevelOf(ReadOnlySpan<byte> command) => Request.FeatureLevelOf(command);

    private static UnknownCommandException UnknownFeatureLevel(in CommittedCommand command) => new(
        $"Entry {command.Index} needs feature level {command.FeatureLevel} of the key-value store; this version has level "
        + $"{Request.FeatureLevelMax}. Upgrade this server.");
}
