using System.Globalization;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The real engine, delivery and erase move money, under wrong clocks and a failing service.
/// </summary>
public sealed class BankSimulationTests(ITestOutputHelper output) : IDisposable
{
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
        var report = Run(FirstSeed, Sweep.Of(whole: 1000, part: 6), isStormy);

        output.WriteLine($"{report}; at most {_mostLate} late; {string.Join(", ", _seen.Order())}");
        string[] wanted = isStormy
            ? ["credit", "erase", "OutcomeUnknown"]
            : ["credit", "refund", "erase", "interest", "failed check"];
        Assert.Empty(wanted.Except(_seen));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void The_money_adds_up_under_a_limit_and_an_operator(bool isStormy)
    {
        var report = Run(FirstSeed, Sweep.Of(whole: 1000, part: 6), isStormy, isOperated: true);

        output.WriteLine($"{report}; {string.Join(", ", _seen.Order())}");
        string[] wanted = ["credit", "paced", "Begin", "Park", "Retry", "paused"];
        Assert.Empty(wanted.Except(_seen));
    }

    [Theory]
    [InlineData(DeliveryBug.HasNoLimit, BankJudge.KeepsPace)]
    [InlineData(DeliveryBug.UsesReminderBrake, BankJudge.IsOnTime)]
    [InlineData(DeliveryBug.UsesSendersClock, BankJudge.IsOnTime)]
    public void The_judge_finds_a_planted_bug(DeliveryBug bug, string promise)
    {
        var broken = Assert.Throws<BrokenPromiseException>(
            () => Run(1, seeds: 20, isStormy: false, bug, isOperated: bug == DeliveryBug.HasNoLimit));

        output.WriteLine(broken.Message[..300]);
        Assert.Contains(promise, broken.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _instance.Dispose();

    private SimulationReport Run(
        long firstSeed, int seeds, bool isStormy, DeliveryBug bug = DeliveryBug.None,
        bool isOperated = false) =>
        Simulator.Run(
            () => new BankJournal(() => _bank!.Judge),
            cluster =>
            {
                if (_bank?.Judge.MostLate > _mostLate) _mostLate = _bank.Judge.MostLate;
                _bank = new Bank(cluster, _instance, isStormy, bug, _seen, isOperated);
            },
            new SimulationOptions
            {
                FirstSeed = firstSeed,
                Seeds = seeds,
                Workers = 1,
                Faults = isStormy ? SimulatedFaults.All : SimulatedFaults.None,
            });
}
