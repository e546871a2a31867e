using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using Akka.Util;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Formats;
using RaftAkka.Telemetry;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Skips the events whose types a projection or a view has not listed. If the stored bytes do not reveal the
/// type, it deserializes the event, so it never hides an event of a listed type. Thread-safe.
/// </summary>
/// <remarks>
/// The filter goes by the stored class name. A serializer-specific manifest may represent several types, so
/// only <see cref="Manifests"/> can exclude it. A class with an event adapter is always read, because the
/// adapter may convert it to a listed type. For the same reason, every event is read if there is an upcaster.
/// </remarks>
/// <param name="named">The listed types, as the handler receives them; empty for all events.</param>
/// <param name="payloads">The journal's serializers.</param>
/// <param name="adapters">The journal's event adapters.</param>
/// <param name="log">Logs each unknown class.</param>
internal sealed class EventTypeFilter(
    IReadOnlyList<Type> named, Payloads payloads, EventAdapters adapters, ILoggingAdapter log)
{
    // Limits the cache, because a serializer may put data into its manifests, which makes them all distinct.
    private const int KnownMax = 4096;

    private readonly ConcurrentDictionary<StoredType, bool> _isWanted = new();

    /// <summary>The manifests to read, among those that are not class names; empty for all.</summary>
    public IReadOnlyList<string> Manifests { get; init; } = [];

    /// <summary>The ids whose events are read; null for all that the servers send.</summary>
    public IdFilter? Ids { get; init; }

    public Payloads Payloads => payloads;

    public EventAdapters Adapters => adapters;

    public IEnumerable<string> ListedNames => named.Select(type => type.ToString());

    public static IEnumerable<string> Mistakes(IReadOnlyList<Type>? types)
    {
        if (types is null || types.Any(type => type is null || type.ContainsGenericParameters))
            yield return "The event types are null, or have a null or an open generic. Expected classes.";
    }

    /// <summary>
    /// Whether a class that this process lacks may be one of the listed types. It may derive from an unsealed
    /// listed type, or have moved to another namespace or assembly.
    /// </summary>
    public static bool MayBeNamed(IReadOnlyList<Type> named, StoredType stored)
    {
        var name = stored.Name.Split(',', '[')[0].Split('.', '+')[^1];
        return named.Any(type => !type.IsSealed || name == type.Name || name == DerivedTypes.NameOf(type));
    }

    /// <param name="stored">What <see cref="ClassOf"/> has returned.</param>
    public bool Lacks(StoredType stored) => stored.Name is not "" && FindClass(stored) is null;

    public bool ReadsIdOf(ReadOnlySpan<byte> record)
    {
        if (Ids is null) return true;

        EventFields.OfRecord(record, out var id);
        return Ids.Reads(id);
    }

    /// <summary>Whether the handler gets an event that has passed the adapters.</summary>
    public bool Includes(object adapted) => named.Count == 0 || IsNamed(adapted.GetType());

    /// <summary>The stored name of an event's class; empty if only its serializer can tell it.</summary>
    public StoredType ClassOf(ReadOnlySpan<byte> record) =>
        StoredType.Of(record) is var stored && (IsTypedValue(stored) || NamesClass(stored))
            ? stored
            : stored with { Name = "" };

    /// <param name="stored">What <see cref="ClassOf"/> has returned, in any process.</param>
    public TypeInterest InterestIn(StoredType stored)
    {
        if (stored.Name is "") return named.Count == 0 ? TypeInterest.Listed : TypeInterest.Possible;
        if (FindClass(stored) is not { } type) return TypeInterest.None;
        if (named.Count == 0 || IsNamed(type)) return TypeInterest.Listed;

        return MayBecomeNamed(type) ? TypeInterest.Possible : TypeInterest.None;
    }

    /// <returns>Null if the handler has no use for the event.</returns>
    /// <exception cref="SerializationException">It is unreadable, and may be of a named type.</exception>
    public IPersistentRepresentation? Read(ReadOnlySpan<byte> record, EventDecoder decoder)
    {
        if (!ReadsIdOf(record)) return null;
        if (named.Count == 0 || StoredType.Of(record) is not { Name.Length: > 0 } stored)
            return decoder.Read(record);
        if (!_isWanted.TryGetValue(stored, out var isWanted))
        {
            if (Judge(stored) is not { } verdict) return ReadUnknownClass(record, stored, decoder);

            isWanted = Remember(stored, verdict);
        }

        if (isWanted) return decoder.Read(record);
        if (payloads.Mender is null) return null;

        // Only deserializing shows whether the upcaster is applied to the event, and it may return any type.
        var decoded = decoder.Decode(record);
        return decoded.IsMended || decoded.Failure is { IsOfMender: true } ? decoded.OrThrow() : null;
    }

    // Try to deserialize it anyway, because the serializer may know the class by another name.
    private IPersistentRepresentation? ReadUnknownClass(
        ReadOnlySpan<byte> record, StoredType stored, EventDecoder decoder)
    {
        var decoded = decoder.Decode(record);
        if (decoded.Failure is not { IsOfMender: false } || MayBeNamed(named, stored))
            return decoded.OrThrow();

        log.Warning(
            LogId.EventClassMissing,
            "This process lacks the class {0}. A view passes over its events. So does a projection, unless "
            + "another release has listed the class.",
            ProjectionText.Line(stored.Name, bytesMax: 400));
        Remember(stored, isWanted: false);
        return null;
    }

    // Whether to read events of this type; null if it names a class that this process lacks.
    private bool? Judge(StoredType stored)
    {
        if (!IsTypedValue(stored) && !NamesClass(stored))
            return Manifests.Count == 0 || Manifests.Contains(stored.Name);

        return FindClass(stored) is { } type ? MayBecomeNamed(type) : null;
    }

    private bool IsTypedValue(StoredType stored) =>
        stored.Serializer == TypedValueSerializer.Id && payloads.TypedValues is not null;

    private Type? FindClass(StoredType stored) => stored.FindClass(payloads);

    private bool IsNamed(Type type)
    {
        for (var at = 0; at < named.Count; at++)
            if (named[at].IsAssignableFrom(type)) return true;
        return false;
    }

    private bool MayBecomeNamed(Type type) =>
        IsNamed(type) || type.IsAssignableTo(typeof(ISurrogate))
        || adapters.Get(type) is not IdentityEventAdapter;

    private bool NamesClass(StoredType stored) => stored.Serializer == StoredType.Json
        || named.Select(payloads.SerializerOf)
            .Any(own => own.Identifier == stored.Serializer && own is not SerializerWithStringManifest);

    private bool Remember(StoredType stored, bool isWanted)
    {
        if (_isWanted.Count < KnownMax) _isWanted[stored] = isWanted;
        return isWanted;
    }
}
