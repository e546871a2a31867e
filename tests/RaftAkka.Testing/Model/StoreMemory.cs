using System.Runtime.CompilerServices;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.Testing.Model;

/// <summary>Gives a store the limits of a tiny heap for what it keeps for its readers.</summary>
internal static class StoreMemory
{
    /// <summary>The limits last until the store restores a snapshot.</summary>
    public static void Limit(KeyValueMachine store, long bytes) =>
        StateOf(store).Tail.Memory = StateOf(store).Pins.Memory = new("old states", bytes);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    public static extern ref KeyValueState StateOf(KeyValueMachine store);
}
