using Akka.Actor;
using Akka.Actor.Setup;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Persistence.Catalog;

/// <summary>
/// A part of the application, as its registration describes it. No part has to be running for the comparison,
/// so a startup step of the host may wait for the verdict. These objects are registered as services of the
/// host.
/// </summary>
internal interface IDeclaredPart
{
    /// <summary>Identifies the part in its actor system.</summary>
    string Key { get; }

    /// <summary>The path of its journal's section.</summary>
    string JournalIn(ActorSystem system);

    /// <param name="journal">A client that does not wait for the gate.</param>
    /// <param name="payloads">Provides the application's actor system and serializers.</param>
    ICatalogPart CreatePart(JournalClient journal, Payloads payloads);
}

/// <summary>The parts declared by calls inside <c>AddAkka</c>, which cannot register services.</summary>
internal sealed class DeclaredParts : Setup
{
    public List<IDeclaredPart> All { get; } = [];
}
