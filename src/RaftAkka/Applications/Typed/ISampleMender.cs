using Akka.Actor;

namespace RaftAkka.Typed;

/// <summary>Lets the test kit call an application's event mender, without depending on the journal.</summary>
internal interface ISampleMender
{
    /// <returns>The event that stands for a sample which its serializer cannot read; null for none.</returns>
    /// <exception cref="Exception">That error, if no mender of the system knows the sample.</exception>
    object? Mend(
        ActorSystem system, string name, int serializer, string manifest, byte[] bytes, Exception error);
}
