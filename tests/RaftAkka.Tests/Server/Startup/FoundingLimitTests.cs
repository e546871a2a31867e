using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Startup;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Startup;

public sealed class FoundingLimitTests
{
    [Theory, InlineData(64, "^its members are"), InlineData(65, "more than 64 servers")]
    public void Init_refuses_more_servers_than_a_cluster_can_have(int servers, string facts)
    {
        RecordingActor[] others =
            [.. Enumerable.Range(2, servers - 1).Select(n => new RecordingActor($"n{n}"))];
        IReadOnlyList<string> addresses = [.. others.Select(AddressOf)];
        var start = new ServerStart { Discover = () => Task.FromResult(addresses) };
        var sam = new ServerFixture(
            change: settings => settings with { Servers = addresses },
            changeParts: parts => parts with { Peers = new NamedPeers(), Start = start });
        var survey = new Survey(sam.Server, sam.Members, new TrustedPeers(sam.Server.Settings, sam));
        var founding = new Founding(sam.Server, sam.Members, survey);
        survey.AskIfDue();
        foreach (var other in others)
        {
            var header = sam.Server.Header with { Sender = new ServerId(other.Path.Name) };
            survey.TryAdd(
                new JoinAnswer(header, Standing.Unfounded, LogIndex.Zero, Configuration.Empty), other);
        }

        sam.Pass(1000);

        Assert.Matches(facts, founding.OnInit(obstacle: null).Facts);
    }

    private static string AddressOf(IActorRef actor) => $"{actor.Path.Name}:4053";

    private sealed class NamedPeers : IPeers
    {
        public bool IsAt(string address, IActorRef sender) => address == AddressOf(sender);

        public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
        {
        }

        public void SetAddress(ServerId peer, string address)
        {
        }

        public void Forget(ServerId peer)
        {
        }

        public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
        {
        }
    }
}
