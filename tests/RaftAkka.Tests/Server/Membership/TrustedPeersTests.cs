using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Server.Membership;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>Sam trusts Ann, who names other servers, which name others.</summary>
public sealed class TrustedPeersTests : IPeers
{
    private const int Named = Configuration.MembersMax;

    private readonly HashSet<ServerId> _addresses = [];
    private readonly TrustedPeers _trusted;

    public TrustedPeersTests()
    {
        _trusted = new TrustedPeers(
            new RaftNodeSettings
            {
                Cluster = ServerStory.Cluster, Server = ServerStory.Sam, DataDirectory = "nowhere",
                Members = [new MemberAddress(new ServerId("ann"), "ann:4053"), new MemberAddress(ServerStory.Sam, "sam:4053")],
            }, this);
        _trusted.Follow(new ConfigurationHistory(default, Configuration.Empty));
    }

    [Fact]
    public void The_number_of_servers_that_others_can_name_is_limited()
    {
        Names("ann", from: 0);

        EachNamesOthers(speakers: 10 * Named);

        Assert.Equal(Named * Named + 1, _trusted.All.Count());
    }

    [Fact]
    public void The_addresses_of_servers_that_are_no_longer_trusted_are_forgotten()
    {
        for (var minute = 0; minute < 20; minute++)
        {
            Names("ann", from: minute * Named);
            _trusted.ForgetAnswers();
        }

        Assert.Equal(["ann"], _trusted.All.Select(server => server.Value));
        Assert.InRange(_addresses.Count, 1, Named + 1);   // The last ones, so that a leader that left still gets answers.
    }

    private void EachNamesOthers(int speakers)
    {
        for (var speaker = 0; speaker < speakers; speaker++) Names($"s{speaker}", from: (speaker + 1) * Named);
    }

    private void Names(string speaker, int from)
    {
        var header = new MessageHeader(ServerStory.Cluster, ServerStory.Group, new ServerId(speaker), new Term(5));
        var members = Enumerable.Range(from, Named).Select(number => new Member(new ServerId($"s{number}"), $"s{number}:4053"));
        _trusted.Vouch(new ConfigurationReply(header, new LogIndex(9), Configuration.Of(members)), now: TimeSpan.Zero);
    }

    void IPeers.Tell(ServerId peer, IPeerMessage message, IActorRef sender) => throw new NotSupportedException();

    void IPeers.SetAddress(ServerId peer, string address) => _addresses.Add(peer);

    void IPeers.Forget(ServerId peer) => _addresses.Remove(peer);

    bool IPeers.IsAt(string address, IActorRef sender) => throw new NotSupportedException();

    void IPeers.Answer(IActorRef sender, IPeerMessage message, IActorRef self) => throw new NotSupportedException();
}
