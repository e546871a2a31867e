using Akka.Actor;
using Akka.Actor.Setup;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// A part of the application, as its registration describes it. The comparison needs no part to have started,
/// so a step of the host's start may wait for the verdict. A host has these among its services.
/// </summary>
internal interface IDeclaredPart
{
    /// <summary>Identifies the part in its actor system.</summary>
    string Key { get; }

    /// <summary>The path of its journal's section.</summary>
    string JournalIn(ActorSystem system);

    /// <param name="journal">A client that does not wait for the gate.</param>
    /// <param name="payloads">Has the application's actor system and serializers.</param>
    ICatalogPart CreatePart(JournalClient journal, Payloads payloads);
}

/// <summary>The parts that calls within <c>AddAkka</c> declare. Those cannot add services.</summary>
internal sealed class DeclaredParts : Setup
{
    public List<IDeclaredPart> All { get; } = [];
}
