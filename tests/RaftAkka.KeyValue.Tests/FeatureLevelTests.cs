using System.Reflection;
using System.Security.Cryptography;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>
/// What feature level 0 means. Older servers apply it, too, so a failure here needs a new level, never a new expectation: see
/// "Change a command of the key-value store" in tests/compatibility/README.md.
/// </summary>
public sealed class FeatureLevelTests
{
    private static readonly LeaseId Lease = new(7);

    private static readonly byte[][] LevelZero =
    [
        Request.Put("k"u8, "v"u8),
        Request.Delete("k"u8),
        Request.SwapIfValue("k"u8, "v"u8, "w"u8),
        Request.SwapIfRevision("k"u8, 1, "w"u8),
        Request.Transact(new() { If = [Condition.Exists("k"), Condition.HasValue("k", "v")], Then = [Operation.Put("k", "w")] }),
        Request.Transact(new() { Then = [Operation.Put("l", "w", Lease), Operation.Get("k"), Operation.Delete("k")] }),
        Request.Transact(new() { Then = [Operation.Run(new Transaction())] }),
        Request.Compact(1),
        Request.Configure(new KeyValueSettings()),
        Request.Leasing(new GrantLease(new LeaseId(8), TimeSpan.FromSeconds(1))),
        Request.Leasing(new RenewLeases([Lease])),
        Request.Leasing(new RevokeLease(Lease)),

        // As commands, these queries are refused for their empty key.
        Request.List([], [], 1),
        Request.ReadRange(new RangeQuery("k")),
        Request.Status(),
        Request.Watching(new(new WatchQuery("k"), new WatchCursor(0))),
    ];

    private static readonly byte[][] LevelOne =
    [
        Request.Transact(new(), Dialect.Etcd),
        Request.Transact(
            new()
            {
                Then =
                [
                    new Operation.PutOperation("k"u8.ToArray(), default, default)
                    {
                        WithPrevious = true, KeepsValue = true, KeepsLease = true,
                    },
                    Operation.Range(new RangeQuery("k") { Revision = 1 }),
                ],
            },
            Dialect.Etcd),
        Request.Transact(new() { Then = [new Operation.DeleteOperation("k") { WithPrevious = true }] }, Dialect.Etcd),
        Request.Compact(1, Dialect.Etcd),
        Request.Leasing(new RenewLeases([Lease]), dialect: Dialect.Etcd),
    ];

    private static readonly byte[][] LevelTwo =
    [
        new RecordChange("r", 0, [1]).Encode(),
        new RecordChange("r", 0, null).Encode(),
        new Guard(0).Around(Request.Put("k"u8, "w"u8)),
        new Guard(0, [KeyRange.Between("k", "l")]).Around(Request.Leasing(new RevokeLease(Lease))),
        Request.Transact(
            new() { Then = [.. Enumerable.Repeat(Operation.Delete("k"), 129)] }, Dialect.LongEtcd),
    ];

    // These are malformed as commands of level 0. Add new commands and queries here.
    private static readonly byte[][] Others =
    [
        Request.Get("k"u8),
        Request.Quota(),
        RecordChange.VersionQuery,
        Request.Hash(0),
        Request.Leasing(new GetLease(Lease, [])),
        Request.Leasing(new ListLeases(default)),
    ];

    [Fact]
    public void Every_kind_of_request_and_of_operation_has_a_sample()
    {
        byte[][] samples = [.. LevelZero, .. LevelTwo, .. Others];

        Assert.Equal([RequestKind.None], Enum.GetValues<RequestKind>().Except(samples.Select(sample => (RequestKind)sample[1])));
        Assert.Empty(typeof(Operation).GetNestedTypes(BindingFlags.NonPublic)
            .Where(type => type.BaseType == typeof(Operation))
            .Except(samples.Where(sample => Request.KindOf(sample) == RequestKind.Transaction)
                .SelectMany(sample => Decode(sample).Transaction?.Then ?? []).Select(operation => operation.GetType())));
    }

    [Fact]
    public void Level_0_refuses_all_other_requests_in_any_format_version() =>
        Assert.All(Others.SelectMany(sample => Variants(sample, at: 0)),
            command => Assert.Equal(ReplyStatus.Malformed, new Store().StatusOf(command)));

    [Fact]
    public void A_command_of_level_1_is_malformed_if_its_leader_did_not_know_that_level() =>
        Assert.All(LevelOne, command =>
        {
            var store = new Store();
            Assert.Equal(1, store.Machine.FeatureLevelOf(command));
            Assert.Equal(ReplyStatus.Malformed, store.StatusOf(command));
            Assert.Equal(new Store().Machine.Digest(), store.Machine.Digest());
        });

    [Fact]
    public void A_command_of_level_0_has_the_same_outcome_in_a_batch_of_level_1() =>
        Assert.All(LevelZero, command => Assert.Equal(Outcome(command, level: 0), Outcome(command, level: 1)));

    [Fact]
    public void Level_1_keeps_its_results_and_states()
    {
        var commands = LevelOne.SelectMany(sample => Enumerable.Range(0, sample.Length).SelectMany(at => Variants(sample, at)));

        Assert.Equal(
            "823dc1ec46f34c5acab2d8a05607a4af",
            Convert.ToHexStringLower(SHA256.HashData([.. commands.SelectMany(command => Outcome(command, level: 1))]))[..32]);
    }

    [Fact]
    public void A_command_of_level_2_is_malformed_if_its_leader_did_not_know_that_level() =>
        Assert.All(LevelTwo, command =>
        {
            Assert.Equal(2, new KeyValueMachine().FeatureLevelOf(command));
            Assert.Equal(Outcome([], level: 1), Outcome(command, level: 1));
        });

    [Fact]
    public void Level_2_keeps_its_results_and_states()
    {
        var commands = LevelTwo.SelectMany(sample => Enumerable.Range(0, sample.Length).Take(64)
            .SelectMany(at => Variants(sample, at).Take(4).Append(sample)));

        Assert.Equal(
            "ebc555b605854dce6bafeceda756c4b7",
            Convert.ToHexStringLower(SHA256.HashData([.. commands.SelectMany(command => Outcome(command, level: 2))]))[..32]);
    }

    [Fact]
    public void The_commands_of_level_0_keep_their_level() =>
        Assert.All(LevelZero, command => Assert.Equal(0, new KeyValueMachine().FeatureLevelOf(command)));

    [Fact]
    public void Invalid_bytes_have_level_0_whatever_version_they_claim() =>
        Assert.All(Variants([1, 1, 0xFF], at: 0), command => Assert.Equal(0, new KeyValueMachine().FeatureLevelOf(command)));

    // Every value of every byte, so that a new flag, comparison or target changes the hash.
    [Fact]
    public void Level_0_keeps_its_results_and_states()
    {
        var commands = LevelZero.SelectMany(sample => Enumerable.Range(0, sample.Length).SelectMany(at => Variants(sample, at)));

        Assert.Equal(
            "901e293cf2075ba4ba4a20a59bf8d5b9",
            Convert.ToHexStringLower(SHA256.HashData([.. commands.SelectMany(command => Outcome(command, level: 0))]))[..32]);
    }

    [Theory]
    [InlineData(1024, KeyValueLimits.KeyBytesMax)]
    [InlineData(2 * 1024 * 1024, KeyValueLimits.ValueBytesMax)]
    [InlineData(10_000, KeyValueLimits.PageEntriesMax)]
    [InlineData(512 * 1024, KeyValueLimits.PageBytesMax)]
    [InlineData(4 * 1024, KeyValueLimits.ResultValueBytesMax)]
    [InlineData(128, KeyValueLimits.OperationsMax)]
    [InlineData(1_000_000, KeyValueLimits.ScannedEntriesMax)]
    [InlineData(250_000, KeyValueLimits.LeasesMax)]
    [InlineData(100_000, KeyValueLimits.LeaseKeysMax, KeyValueLimits.RenewalsMax)]
    [InlineData(256, KeyValueLimits.LeasePrefixBytesMax)]
    public void Level_0_keeps_its_limits(int expected, params int[] limits) =>
        Assert.All(limits, limit => Assert.Equal(expected, limit));

    [Theory]
    [InlineData(60 * 1024, EtcdLimits.KeyBytesMax)]
    [InlineData(4096, EtcdLimits.AllOperationsMax)]
    [InlineData(1L << 30, EtcdLimits.HistoryBytesMax)]
    public void Level_1_keeps_its_limits(long expected, long limit) => Assert.Equal(expected, limit);

    private static Request Decode(byte[] sample)
    {
        Assert.True(Request.TryDecode(sample, out var request));
        return request;
    }

    private static IEnumerable<byte[]> Variants(byte[] sample, int at) =>
        Enumerable.Range(0, 256).Select(value => (byte[])[.. sample[..at], (byte)value, .. sample[(at + 1)..]]);

    private static byte[] Outcome(byte[] command, byte level)
    {
        var store = new Store();
        store.Put("k", "v", store.Grant(Lease.Value, seconds: 1));
        var result = store.Apply(command, level);
        return [.. result.Span, .. Convert.FromHexString(store.Machine.Digest())];
    }
}
