using Akka.Actor;
using Akka.Serialization;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

internal enum Reading
{
    Works,
    Fails,
    LacksMemory,
}

/// <summary>An event of one byte, which is no typed value, and changes no cart.</summary>
internal sealed record Beep(Reading Reading);

internal sealed class BeepSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public static readonly string Settings = $$"""
        akka.actor.serializers.beep = "{{typeof(BeepSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(Beep).AssemblyQualifiedName}}" = beep }
        """;

    public override int Identifier => 101;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => [(byte)((Beep)obj).Reading];

    public override object FromBinary(byte[] bytes, Type type) => (Reading)bytes[0] switch
    {
        Reading.Works => new Beep(Reading.Works),
        Reading.Fails => throw new InvalidDataException("No beep."),
        _ => throw new InsufficientMemoryException(),
    };
}
