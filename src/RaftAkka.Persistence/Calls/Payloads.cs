using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Calls;

/// <summary>Converts events and snapshots with the application's serializers.</summary>
/// <param name="system">The application's actor system.</param>
/// <param name="defaultSerializer">The name of the serializer for types without a binding.</param>
/// <param name="readsBack">Returns the journal's <see cref="ReadBackCheck.Setting"/>; null means on.</param>
internal sealed class Payloads(
    ExtendedActorSystem system, string? defaultSerializer, Func<bool>? readsBack = null)
{
    private readonly ReadBackCheck _readBack = new(system, readsBack ?? (() => true), TimeProvider.System);

    private readonly bool _isUndeclared = !string.IsNullOrEmpty(defaultSerializer)
        && system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable()
            .All(declared => declared.Key != defaultSerializer)
        && system.Settings.Setup.Get<SerializationSetup>().GetOrElse(null!)?.CreateSerializers(system)
            .Any(declared => declared.Alias == defaultSerializer) != true;

    /// <summary>The application's event mender; null if it has none.</summary>
    public Func<UnreadableEvent, object?>? Mender { get; } =
        system.Settings.Setup.Get<EventMenderSetup>().GetOrElse(null!)?.Mend;

    public ExtendedActorSystem System => system;

    /// <summary>Null for a caller that stores no events or messages.</summary>
    public IWrittenClasses? Written { get; private init; }

    public OldClassReader OldClasses { get; } = new(system);

    /// <summary>
    /// Creates the instance for a plugin. Every plugin inherits <c>serializer = json</c> from Akka, which
    /// would override the application's binding of <c>System.Object</c>. So <c>json</c> only counts if it is
    /// set in the plugin's own section.
    /// </summary>
    /// <param name="system">The application's actor system.</param>
    /// <param name="plugin">The path of the plugin's section.</param>
    /// <param name="inherited">That section, with Akka's defaults.</param>
    /// <param name="readsBack">Returns the read-back setting; null for a caller that only reads.</param>
    /// <param name="written">Is notified of the classes that the caller stores.</param>
    public static Payloads Of(
        ExtendedActorSystem system, string plugin, Config inherited, Func<bool>? readsBack = null,
        IWrittenClasses? written = null)
    {
        var serializer = inherited.GetString("serializer") is var name and not "json"
            ? name
            : system.Settings.Config.GetString($"{plugin}.serializer");
        return new Payloads(system, serializer, readsBack) { Written = written };
    }

    /// <summary>Null if the application has no typed values.</summary>
    public TypedValueSerializer? TypedValues => field ??= TypedValueSerializer.Of(system);

    /// <summary>The binder that resolves class names in Akka's JSON; null if full names are used.</summary>
    public ISerializationBinder? JsonBinder => JsonSettings?.SerializationBinder;

    /// <summary>Null if the application has put another serializer in place of Akka's JSON.</summary>
    public JsonSerializerSettings? JsonSettings => (Json as NewtonSoftJsonSerializer)?.Settings;

    public Serializer Json => system.Serialization.FindSerializerForType(typeof(Payloads), "json");

    public Serializer SerializerOf(Type type) =>
        system.Serialization.FindSerializerForType(type, defaultSerializer);

    /// <summary>Writes the serializer's id and the manifest.</summary>
    /// <returns>The payload's bytes, which belong after them.</returns>
    public byte[] Write(Packer head, object? payload)
    {
        var serializer = SerializerFor(payload);

        // If the serializer name is undeclared, Akka silently falls back to the serializer of System.Object.
        if (_isUndeclared && serializer == system.Serialization.FindSerializerForType(typeof(object)))
            throw new ConfigurationException(
                $"The plugin's setting is serializer = {defaultSerializer}, but akka.actor.serializers has "
                + $"no such name, so the {payload?.GetType()} was not stored. Correct the setting.");

        var (manifest, bytes) = Serialize(serializer, payload);
        head.Number(serializer.Identifier).Text(manifest ?? "");
        return bytes;
    }

    /// <summary>Call it with the bytes of an event or a snapshot, before they are stored.</summary>
    /// <exception cref="SerializationException">They cannot be read; the message says why.</exception>
    public void RequireReadable(object? payload, byte[] bytes)
    {
        try
        {
            _readBack.Check(SerializerFor(payload), payload, bytes);
        }
        catch (SerializationException e)
        {
            throw new SerializationException(
                $"Nothing of the write was stored. {e.Message}", e.InnerException);
        }
    }

    /// <inheritdoc cref="ReadBackCheck.Copy"/>
    public object? CopyOf(object payload, byte[] bytes) =>
        _readBack.Copy(SerializerFor(payload), payload, bytes);

    public object Read(Unpacker fields, ref RepeatedText manifest)
    {
        var serializer = (int)fields.SignedNumber();
        var name = manifest.Read(fields.Bytes());
        return system.Serialization.Deserialize(fields.Rest.ToArray(), serializer, name);
    }

    /// <summary>Writes and reads a value with its own serializer, typed values or Akka's JSON.</summary>
    /// <exception cref="SerializationException">None of these serializers has the given id.</exception>
    public (Serializer Serializer, byte[] Bytes, object Copy) RoundTrip(object value, int serializerId)
    {
        Serializer?[] known = [SerializerFor(value), TypedValues, Json];
        var serializer = Array.Find(known, one => one?.Identifier == serializerId)
            ?? throw new SerializationException($"Serializer {serializerId} no longer writes such values.");
        var (manifest, bytes) = Serialize(serializer, value);
        return (serializer, bytes, system.Serialization.Deserialize(bytes, serializerId, manifest ?? ""));
    }

    public Serializer SerializerFor(object? payload) =>
        system.Serialization.FindSerializerFor(payload, defaultSerializer);

    // WithTransport provides the system's address, which is needed to serialize actor references.
    private (string? Manifest, byte[] Bytes) Serialize(Serializer serializer, object? payload) =>
        Serialization.WithTransport(system, (serializer, payload), static state => (
            Serialization.ManifestFor(state.serializer, state.payload),
            state.serializer.ToBinary(state.payload)));
}

/// <summary>Decodes a string, without allocating if it equals the previous one, as it usually does.</summary>
internal struct RepeatedText
{
    private string? _last;

    public string Read(ReadOnlySpan<byte> bytes) =>
        _last is { } last && Ascii.Equals(bytes, last) ? last : _last = Encoding.UTF8.GetString(bytes);
}
