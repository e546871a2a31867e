using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using Akka.Util;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Handling;

/// <summary>
/// Passes over the events whose types a projection or a view has not named. Where the bytes leave a doubt, it
/// deserializes the event, so it never hides one of the named types. All members are thread-safe.
/// </summary>
/// <remarks>
/// A class name decides at once. A manifest that only its serializer understands is learned from its first
/// event. A type with an event adapter is always read, because the adapter may turn it into a named one.
/// </remarks>
/// <param name="named">The types as the handler gets them; none for all events.</param>
/// <param name="payloads">The journal's serializers.</param>
/// <param name="adapters">The journal's event adapters.</param>
internal sealed class EventTypeFilter(IReadOnlyList<Type> named, Payloads payloads, EventAdapters adapters)
{
    // A serializer may put data into its manifests.
    private const int KnownMax = 4096;

    private readonly ConcurrentDictionary<StoredType, bool> _isWanted = new();

    // A class that this process lacks may derive from a type that only serves as a base.
    private readonly bool _namesBaseType = named.Any(type => type.IsAbstract || type == typeof(object));

    public Payloads Payloads => payloads;

    public EventAdapters Adapters => adapters;

    public static IEnumerable<string> Mistakes(IReadOnlyList<Type>? types)
    {
        if (types is null || types.Any(type => type is null || type.ContainsGenericParameters))
            yield return "The event types are null, or have a null or an open generic type. Expected classes.";
    }

    /// <summary>Whether the handler gets an event that has passed the adapters.</summary>
    public bool Includes(object adapted) => named.Count == 0 || IsNamed(adapted.GetType());

    /// <returns>Null if the handler has no use for the event.</returns>
    /// <exception cref="SerializationException">The event cannot be read, and may be of a named type.</exception>
    public Persistent? Read(ReadOnlySpan<byte> record, EventDecoder decoder)
    {
        if (named.Count == 0 || StoredType.Of(record) is not { Name.Length: > 0 } stored)
            return decoder.Read(record);
        if (_isWanted.TryGetValue(stored, out var isWanted)) return isWanted ? decoder.Read(record) : null;

        var namesClass = NamesClass(stored);
        if (namesClass && stored.FindClass() is { } type)
            return Remember(stored, MayBecomeNamed(type)) ? decoder.Read(record) : null;

        try
        {
            var read = decoder.Read(record);
            Remember(stored, _namesBaseType || MayBecomeNamed(read.Payload.GetType()) || IsOfNamed(stored));
            return read;
        }
        catch (SerializationException) when (namesClass && !_namesBaseType && !HasNameOfNamed(stored))
        {
            // The class is of a newer release, or has been removed.
            Remember(stored, isWanted: false);
            return null;
        }
    }

    private bool IsNamed(Type type)
    {
        for (var at = 0; at < named.Count; at++)
            if (named[at].IsAssignableFrom(type)) return true;
        return false;
    }

    private bool MayBecomeNamed(Type type) =>
        IsNamed(type) || type.IsAssignableTo(typeof(ISurrogate)) || adapters.Get(type) is not IdentityEventAdapter;

    private bool NamesClass(StoredType stored) => stored.Serializer == StoredType.Json
        || named.Select(payloads.SerializerOf)
            .Any(own => own.Identifier == stored.Serializer && own is not SerializerWithStringManifest);

    // A class that has moved to another namespace or assembly is still meant.
    private bool HasNameOfNamed(StoredType stored) =>
        named.Any(type => stored.Name.Split(',', '[')[0].Split('.', '+')[^1] == type.Name);

    // A serializer may give several types one manifest.
    private bool IsOfNamed(StoredType stored) => named.Any(type =>
        payloads.SerializerOf(type) is SerializerWithStringManifest own && own.Identifier == stored.Serializer
        && (ManifestOf(own, type) ?? stored.Name) == stored.Name);

    private static string? ManifestOf(SerializerWithStringManifest serializer, Type type)
    {
        try
        {
            return serializer.Manifest(RuntimeHelpers.GetUninitializedObject(type));
        }
        catch (Exception)
        {
            return null;   // The manifest depends on the event's contents.
        }
    }

    private bool Remember(StoredType stored, bool isWanted)
    {
        if (_isWanted.Count < KnownMax) _isWanted[stored] = isWanted;
        return isWanted;
    }
}
