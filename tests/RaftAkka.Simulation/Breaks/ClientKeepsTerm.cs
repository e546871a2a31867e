using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>
/// A client ignores leaders of lower terms than the highest one that it has heard of. A recreated cluster starts with the
/// first term.
/// </summary>
internal sealed class ClientKeepsTerm : Breakage
{
    private readonly Dictionary<string, Term> _latest = [];

    public override object? Arriving(World world, Host to, object message, IActorRef receiver, IActorRef sender) => message switch
    {
        ClientConnected connected => connected with { View = AsHeard(to, connected.View) },
        KeepAliveReply reply => reply with { View = AsHeard(to, reply.View) },
        BatchRefused refused => refused with { View = AsHeard(to, refused.View) },
        _ => message,
    };

    private ClusterView AsHeard(Host client, ClusterView view)
    {
        var latest = _latest.GetValueOrDefault(client.Name);
        if (view.Term < latest) return view with { Leader = null };

        _latest[client.Name] = view.Term;
        return view;
    }
}
