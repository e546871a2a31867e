using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Serialization;
using NodaTime;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Shapes;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.Shapes;

/// <summary>The serializers of several applications, which know all versions of the test classes.</summary>
public sealed class Releases : IDisposable
{
    private static readonly TypedValueOptions Options =
        new(typeof(Releases).Assembly) { Includes = IsExample };

    private readonly List<Release> _all = [];

    internal Release Typed => field ??= Start(Options.ToSetup());

    internal Release AkkaJson => field ??= Start(ActorSystemSetup.Empty);

    internal Release WithUpcaster => field ??= Start(Options.ToSetup().And(new EventMenderSetup(_ => null)));

    internal Release WithConverter => field ??= Start(
        new TypedValueOptions(typeof(Releases).Assembly)
        {
            Includes = IsExample,
            Converters = [new DayConverter()],
        }.ToSetup());

    public void Dispose() => _all.ForEach(one => one.Dispose());

    internal Release Of(bool isTyped) => isTyped ? Typed : AkkaJson;

    private static bool IsExample(Type type) =>
        type.DeclaringType == typeof(Was) || type.DeclaringType == typeof(Now)
        || type.DeclaringType == typeof(Odd);

    private Release Start(ActorSystemSetup setup)
    {
        _all.Add(new Release(setup));
        return _all[^1];
    }

    private sealed class DayConverter : JsonConverter<LocalDate>
    {
        public override LocalDate Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            LocalDate.FromDateTime(reader.GetDateTime());

        public override void Write(Utf8JsonWriter writer, LocalDate value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToDateTimeUnspecified());
    }
}

/// <summary>An application with one serializer.</summary>
internal sealed class Release : IDisposable
{
    private readonly Payloads _payloads;
    private readonly Serializer _serializer;

    public Release(ActorSystemSetup setup)
    {
        var quiet = BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }");
        _payloads = new Payloads(TimerlessSystem.Create("shop", setup.And(quiet)), defaultSerializer: null);
        _serializer = _payloads.TypedValues ?? _payloads.Json;
    }

    public Payloads Payloads => _payloads;

    public ClassShape ShapeOf(Type type) => ClassShape.Of(type, _serializer.Identifier, _payloads)!;

    /// <summary>Compares a class with earlier versions, whose shapes come from their stored JSON.</summary>
    public IReadOnlyList<ShapeRisk> Risks(Type today, params Type[] ran) =>
        Risks(today, [.. ran.Select(ShapeOf)]);

    public IReadOnlyList<ShapeRisk> Risks(Type today, ClassShape[] ran) => ShapeComparison.RisksOf(
        today, _serializer.Identifier, _payloads, ShapeOf(today),
        [.. ran.Select(one => JsonSerializer.Deserialize<ClassShape>(JsonSerializer.Serialize(one))!)]);

    /// <summary>The bytes, as if the classes of <see cref="Was"/> were in <see cref="Now"/>.</summary>
    public byte[] Write(object value) => Write(value, ".Was+", ".Now+");

    public byte[] Write(object value, string name, string nameToday) => Encoding.UTF8.GetBytes(
        Encoding.UTF8.GetString(_serializer.ToBinary(value)).Replace(name, nameToday));

    public T Read<T>(byte[] bytes) => (T)Read(typeof(T), bytes);

    public object Read(Type type, byte[] bytes) =>
        _payloads.TypedValues?.ReadAs(type, bytes, type.Name) ?? _serializer.FromBinary(bytes, type);

    public void Dispose() => _payloads.System.Dispose();
}
