using System.Globalization;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The real engine and delivery move money, under erases, restores, retries, wrong clocks and a failing
/// service. The whole sweep has 2,000 seeds for each of the first two tests.
/// </summary>
public sealed class BankSimulationTests(ITestOutputHelper output) : IDisposable
{
    private static readonly int Seeds = Sweep.Of(whole: 1000, part: 6);

    private readonly VirtualInstance _instance = new(type => type.Namespace == typeof(Account).Namespace);
    private readonly HashSet<string> _seen = [];
    private Bank? _bank;
    private TimeSpan _mostLate;

    private static long FirstSeed => long.Parse(
        Environment.GetEnvironmentVariable("RAFTAKKA_FIRST_SEED") ?? "1", CultureInfo.InvariantCulture);

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Aggregates_keep_their_rules_for_messages(bool isStormy)
    {
        var report = Run(FirstSeed, Seeds, new(isStormy, IsOperated: false));

        output.WriteLine($"{report}; at most {_mostLate} late; {string.Join(", ", _seen.Order())}");
        string[] wanted = isStormy
            ? ["credit", "erased sender", "undone erase", "OutcomeUnknown"]
            :
            [
                "credit", "refund", "interest", "failed check", "erase", "own erase", "refused erase",
                "erased sender", "undone erase", "ParkAfterErase", "DoneWithoutAnswer", "repeated charge",
            ];
        Assert.Empty(wanted.Append(SimulatedReplica.LaggingLoad).Except(_seen));
    }

    // Its seeds follow those of the test above.
    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_money_adds_up_under_a_limit_and_an_operator(bool isStormy)
    {
        var report = Run(FirstSeed + Seeds, Seeds, new(isStormy, IsOperated: true));

        output.WriteLine($"{report}; {string.Join(", ", _seen.Order())}");
        string[] wanted = ["credit", "erase", "paced", "Begin", "Park", "Retry", "paused"];
        Assert.Empty(wanted.Append(SimulatedReplica.LaggingLoad).Except(_seen));
    }

    [Theory]
    [InlineData(DeliveryBug.HasNoLimit, BankJudge.KeepsPace)]
    [InlineData(DeliveryBug.UsesReminderBrake, BankJudge.IsOnTime)]
    [InlineData(DeliveryBug.UsesSendersClock, BankJudge.IsOnTime)]
    [InlineData(DeliveryBug.DropsSentMessages, BankJudge.MoneyAddsUp)]
    [InlineData(DeliveryBug.ErasesAtOnce, BankJudge.EraseWaits)]
    [InlineData(DeliveryBug.ForgetsErasedKeys, BankJudge.TakesEffectOnce)]
    [InlineData(DeliveryBug.DeliversToErasedId, BankJudge.StaysErased)]
    [InlineData(DeliveryBug.RestartsVersions, BankJudge.HasOneState)]
    [InlineData(DeliveryBug.UsesRandomKeys, BankJudge.ChargesOnce)]
    public void The_judge_finds_a_planted_bug(DeliveryBug bug, string promise)
    {
        var weather = new BankWeather(IsStormy: false, IsOperated: bug == DeliveryBug.HasNoLimit);

        var broken = Assert.Throws<BrokenPromiseException>(() => Run(1, seeds: 20, weather, bug));

        output.WriteLine(broken.Message[..300]);
        Assert.Equal(promise, broken.Promise);
    }

    public void Dispose() => _instance.Dispose();

    // Without faults, further servers would only spend the seed's steps on replication.
    private SimulationReport Run(
        long firstSeed, int seeds, BankWeather weather, DeliveryBug bug = DeliveryBug.None) =>
        Simulator.Run(
            () => new BankJournal(() => _bank!.Judge, bug),
            cluster =>
            {
                if (_bank?.Judge.Delays?.MostLate > _mostLate) _mostLate = _bank.Judge.Delays.MostLate;
                _bank = new Bank(cluster, _instance, weather, bug, _seen);
            },
            new SimulationOptions
            {
                FirstSeed = firstSeed,
                Seeds = seeds,
                Workers = 1,
                Servers = weather.IsStormy ? 3 : 1,
                Steps = weather.IsStormy ? 15_000 : 8_000,
                Faults = weather.IsStormy ? SimulatedFaults.All : SimulatedFaults.None,
            });
}
