using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Network;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>
/// Servers send to the latest address that used a server's name, and trust it: a second process with the same identity counts.
/// </summary>
internal sealed class TwinCounts : Breakage
{
    public override IPeers Peers(World world, IPeers peers) => new ByName(world, peers);

    private sealed class ByName(World world, IPeers peers) : IPeers
    {
        private readonly Dictionary<ServerId, string> _addresses = [];
        private readonly Dictionary<string, IActorRef> _twins = [];   // By the address of the server that has the name.

        public bool IsBusy(ServerId peer) => peers.IsBusy(peer);

        public void SetAddress(ServerId peer, string address)
        {
            _addresses[peer] = address;
            peers.SetAddress(peer, address);
        }

        public void Forget(ServerId peer)
        {
            _addresses.Remove(peer);
            peers.Forget(peer);
        }

        public bool IsAt(string address, IActorRef sender)
        {
            if (peers.IsAt(address, sender))
            {
                _twins.Remove(address);
                return true;
            }

            var isTwin = sender is RemoteRef { Home.Name: var host } && world.ServerAt(address) is { } server
                && host.StartsWith(Twin.NameOf(server), StringComparison.Ordinal);
            if (isTwin) _twins[address] = sender;
            return isTwin;
        }

        public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
        {
            if (_addresses.TryGetValue(peer, out var address) && _twins.TryGetValue(address, out var twin))
                peers.Answer(twin, message, sender);
            else
                peers.Tell(peer, message, sender);
        }

        public void Answer(IActorRef sender, IPeerMessage message, IActorRef self) => peers.Answer(sender, message, self);
    }
}
