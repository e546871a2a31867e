using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Hosting;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// A server that an application has added to the builder of its actor system. The servers start one after
/// the other, but the first must already know the later ones, so that a restore takes all groups or none.
/// </summary>
internal sealed class DeclaredServer
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<DeclaredServer>> OfBuilder =
        [];

    private readonly List<DeclaredServer> _all;
    private readonly Func<ActorSystem, RaftNodeSettings> _read;

    /// <param name="builder">The builder.</param>
    /// <param name="read">Reads the server's settings, and logs nothing.</param>
    public DeclaredServer(AkkaConfigurationBuilder builder, Func<ActorSystem, RaftNodeSettings> read)
    {
        (_all, _read) = (OfBuilder.GetOrCreateValue(builder), read);
        _all.Add(this);
    }

    /// <summary>This server's settings, with its siblings among the builder's other servers.</summary>
    public RaftNodeSettings WithSiblings(RaftNodeSettings own, ActorSystem system) =>
        SiblingGroup.AddTo(own, _all.Where(other => other != this).Select(other => other._read(system)));
}
