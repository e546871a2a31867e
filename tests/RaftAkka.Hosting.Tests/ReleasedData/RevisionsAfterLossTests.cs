using RaftAkka.Compatibility;
using RaftAkka.KeyValue;
using RaftAkka.Operations;

namespace RaftAkka.Hosting.Tests.ReleasedData;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class RevisionsAfterLossTests
{
    private const long ExactInLua = 100_000_000_000_000;

    // In "leader-commands", release 0.2.0 has moved the store to the microseconds since 1970.
    [Theory]
    [InlineData("etcd", true), InlineData("leader-commands", false)]
    public async Task Each_restore_and_recovery_goes_on_beyond_the_revisions_before_it(
        string name, bool isSmall)
    {
        using var fixture = new Fixture("0fb5db39", name);
        var (first, second) = (Path.Combine(fixture.Root, "r1"), Path.Combine(fixture.Root, "r2"));
        Restoration.Run(fixture.Backup, first, new("restored"), new("r1"));
        Restoration.Run(fixture.Backup, second, new("restored"), new("r2"));
        LostQuorum.Run(
            Path.Combine(fixture.Root, "n1"),
            LostQuorum.Plan(Path.Combine(fixture.Root, "n1"), "127.0.0.1:1"));

        long[] revisions =
        [
            await PutAsync(fixture, "restored", "r1"),
            await PutAsync(fixture, "restored", "r2"),
            await PutAsync(fixture, "released", "n1"),
        ];

        Assert.All(revisions, revision => Assert.Equal(isSmall, revision < ExactInLua));
        Assert.All(
            revisions.Zip(revisions[1..]), pair => Assert.InRange(pair.Second - pair.First, 100, 1L << 32));
    }

    private static async Task<long> PutAsync(Fixture fixture, string name, string server)
    {
        await using var cluster = new LoopbackCluster(fixture.Root, () => new KeyValueMachine(), name)
        {
            Tune = settings => settings with { PrefersMembersAddresses = true },
        };
        cluster.Start(server);
        return (await new KeyValueClient(cluster.Client).PutAsync("key", "value")).ModRevision;
    }
}
