using System.Text;
using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Serialization;

namespace RaftAkka.Persistence.Tests.Contract;

// Each serializer marks what it has read, so a test sees that the payload was really stored as bytes.
public sealed record ByType(string Text);

public sealed record ByManifest(string Text);

public sealed record WithActor(IActorRef Actor);

public sealed record Unserializable;

/// <summary>
/// An event that <see cref="SplittingAdapter"/> tags, and reads as one event for each word.
/// </summary>
public sealed record Sentence(string Text, string Tag);

public sealed class ByTypeSerializer(ExtendedActorSystem owner) : Serializer(owner)
{
    public override int Identifier => 9101;

    public override bool IncludeManifest => true;

    public override byte[] ToBinary(object obj) => obj is ByType payload
        ? Encoding.UTF8.GetBytes(payload.Text)
        : throw new InvalidOperationException("this payload has no bytes");

    public override object FromBinary(byte[] bytes, Type type) =>
        new ByType($"{Encoding.UTF8.GetString(bytes)} as {type.Name}");
}

public sealed class ByManifestSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public override int Identifier => 9102;

    public override string Manifest(object o) => o is WithActor ? "actor" : "version 2";

    public override byte[] ToBinary(object obj)
    {
        RequireTransportInformation();
        return Encoding.UTF8.GetBytes(obj is WithActor payload
            ? Serialization.SerializedActorPath(payload.Actor)
            : ((ByManifest)obj).Text);
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        RequireTransportInformation();
        var text = Encoding.UTF8.GetString(bytes);
        return manifest == "actor"
            ? new WithActor(system.Provider.ResolveActorRef(text))
            : new ByManifest($"{text} as {manifest}");
    }

    // It throws if the plugin has not said which system serializes.
    private void RequireTransportInformation() =>
        Assert.Same(system, Serialization.GetCurrentTransportInformation().System);
}

public sealed class SplittingAdapter : IEventAdapter
{
    public string Manifest(object evt) => "words";

    public object ToJournal(object evt) => new Tagged(evt, [((Sentence)evt).Tag]);

    public IEventSequence FromJournal(object evt, string manifest) =>
        EventSequence.Create(
            [.. ((Sentence)evt).Text.Replace("MANIFEST", manifest).Split(' ').Cast<object>()]);
}
