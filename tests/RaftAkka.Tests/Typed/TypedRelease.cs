using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>An application whose typed values are the types within one class, with its warnings.</summary>
internal sealed class TypedRelease : IDisposable
{
    public TypedRelease(Type owner, JsonConverter[]? converters = null, JsonConverter[]? readOnly = null)
        : this(new TypedValueOptions(owner.Assembly)
        {
            Includes = type => type.DeclaringType == owner,
            Converters = converters ?? [],
            ReadOnlyConverters = readOnly ?? [],
        })
    {
    }

    public TypedRelease(TypedValueOptions options)
    {
        var logging = BootstrapSetup.Create().WithConfig($"""
            akka.stdout-logger-class = "{typeof(Recorder).AssemblyQualifiedName}"
            akka.stdout-loglevel = WARNING
            akka.loglevel = WARNING
            """);
        System = TimerlessSystem.Create("typed", options.ToSetup().And(logging));
        System.EventStream.Subscribe(System.Settings.StdoutLogger, typeof(Warning));
    }

    public ExtendedActorSystem System { get; }

    public TypedValueSerializer Serializer => TypedValueSerializer.Of(System)!;

    // Akka's default logger passes the same event to the recorder again, a moment later.
    public IEnumerable<string> Warnings =>
        ((Recorder)System.Settings.StdoutLogger).Events.Distinct().Select(warning => $"{warning.Message}");

    public StoredEvent Write(object value) => StoredEvent.Of(value, Serializer);

    public object Read(StoredEvent stored) => stored.ReadBy(Serializer);

    public void Dispose() => System.Dispose();

    private sealed class Recorder : MinimalLogger
    {
        public ConcurrentQueue<Warning> Events { get; } = new();

        protected override void Log(object message)
        {
            if (message is Warning warning) Events.Enqueue(warning);
        }
    }
}
