using Akka.Actor;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

public sealed class AddressAliasesTests
{
    private static readonly Address Balancer = new("tcp", "raftakka", "raft.example", 4000);
    private static readonly Address Ann = new("akka.tcp", "raftakka", "ann", 4051);

    private readonly List<AliasFound> _found = [];
    private readonly AddressAliases _aliases;
    private TimeSpan _now;

    public AddressAliasesTests() => _aliases = new AddressAliases(_found.Add, () => _now);

    [Fact]
    public void An_alias_is_dialed_again_after_ten_seconds()
    {
        _aliases.Resolve("raft.example:4000");
        _aliases.TryLearn(Balancer, Ann);

        _now = TimeSpan.FromSeconds(10);

        Assert.Equal("raft.example:4000", _aliases.Resolve("raft.example:4000"));
    }

    [Fact]
    public void An_alias_leads_to_its_server_until_that_is_unreachable()
    {
        Assert.Equal("raft.example:4000", _aliases.Resolve("raft.example:4000"));

        Assert.True(_aliases.TryLearn(Balancer, Ann));
        _aliases.OnUnreachable(Ann.WithHost("bea"));
        Assert.Equal("ann:4051", _aliases.Resolve("raft.example:4000"));
        Assert.Equal([new AliasFound("raft.example:4000", "ann:4051")], _found);

        _aliases.OnUnreachable(Ann);
        Assert.Equal("raft.example:4000", _aliases.Resolve("raft.example:4000"));
    }

    [Fact]
    public void An_address_that_no_client_uses_is_no_alias() => Assert.False(_aliases.TryLearn(Balancer, Ann));

    [Fact]
    public void The_servers_own_address_is_no_alias()
    {
        _aliases.Resolve("ann:4051");

        Assert.False(_aliases.TryLearn(Ann.WithProtocol("tcp"), Ann));
    }

    [Fact]
    public void An_actor_system_with_another_name_is_not_the_server()
    {
        _aliases.Resolve("raft.example:4000");

        Assert.False(_aliases.TryLearn(Balancer, Ann.WithSystem("shop")));
    }
}
