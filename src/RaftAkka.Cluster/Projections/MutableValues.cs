using System.Collections.Concurrent;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Detects that a handler has mutated an event or a message after passing it to the context.
/// </summary>
internal sealed class MutableValues(Payloads payloads)
{
    private static readonly ConcurrentDictionary<Type, bool> IsImmutable = new();

    private readonly List<(object Value, byte[] Encoded)> _values = [];

    /// <param name="value">An event as its adapter has returned it, or a message.</param>
    /// <param name="encoded">The encoded effect, which ends with the value's serialized bytes.</param>
    public void Add(object? value, byte[] encoded)
    {
        while (value is Tagged tagged) value = tagged.Payload;
        if (value is null || IsImmutable.GetOrAdd(value.GetType(), type => Immutability.IsImmutable(type)))
            return;

        // Track only values that serialize the same way twice. An encrypting serializer, or a sequence that
        // can be read only once, gives different bytes each time.
        if (encoded.EndsWith(BytesOf(value))) _values.Add((value, encoded));
    }

    /// <exception cref="InvalidOperationException">A value now serializes to different bytes.</exception>
    public void RequireUnchanged()
    {
        foreach (var (value, encoded) in _values)
            if (!encoded.EndsWith(BytesOf(value)))
                throw new InvalidOperationException(
                    $"The handler has changed its {value.GetType().Display()} after it passed that object to "
                    + "Emit, Send or ChangeReminder. Nothing of this event was stored. Fill the object "
                    + "before the call, and give each call an object of its own.");
    }

    private byte[] BytesOf(object value)
    {
        using var head = new Packer();
        return payloads.Write(head, value);
    }
}
