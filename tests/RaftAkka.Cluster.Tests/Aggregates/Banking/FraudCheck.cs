using RaftAkka.Cluster.Aggregates;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// The bank's provider, which fails for a while, and judges its calls. No restore changes what it has seen.
/// </summary>
internal sealed class FraudCheck(BankJudge judge, BankWeather weather, Func<SimulatedUser> world)
{
    public const int PerSecond = 12;

    public static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(40);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    // The way from the journal to a handler varies.
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(50);

    private readonly Queue<TimeSpan> _recent = [];
    private readonly Dictionary<string, int> _failures = [];
    private readonly Dictionary<string, TimeSpan> _failsUntil = [];
    private readonly Dictionary<string, string> _chargeOfKey = [];
    private readonly Dictionary<string, HashSet<string>> _keysOfCharge = [];

    private TimeSpan Now => world().Clock.GetElapsedTime(0);

    public void FailFor(string id, TimeSpan time) => _failsUntil[id] = Now + time;

    public async Task RunAsync(string charge, HandlerContext context)
    {
        var key = context.IdempotencyKey;
        JudgeKey(charge, key);
        if (!weather.IsStormy)
        {
            var isCounted = context.Attempt <= _failures.GetValueOrDefault(key) + 1;
            judge.Require(BankJudge.CountsFailures, isCounted, $"{charge} has attempt {context.Attempt}");
            if (weather.IsOperated) JudgePace();
        }

        await world().DelayAsync(Duration);
        if (Now >= _failsUntil.GetValueOrDefault(context.Id)) return;
        if (weather.IsOperated && world().Random.Next(3) == 0) throw new RetryAfterException(2 * Jitter);

        _failures[key] = _failures.GetValueOrDefault(key) + 1;
        judge.Delays?.OnCheckFailed(context.Id);
        judge.Seen.Add("failed check");
        throw new IOException("The fraud check is down.");
    }

    // A provider takes the second charge under a key for a retry, and a second key for a second charge.
    private void JudgeKey(string charge, string key)
    {
        _chargeOfKey.TryAdd(key, charge);
        judge.Require(BankJudge.ChargesOnce, _chargeOfKey[key] == charge, $"{charge} shares the key {key}");

        _keysOfCharge.TryAdd(charge, []);
        var keys = _keysOfCharge[charge];
        keys.Add(key);
        var causes = judge.CountCausesOf(charge);
        judge.Require(BankJudge.ChargesOnce, keys.Count <= causes, $"{charge} has {keys.Count} keys");
    }

    // A restore takes back the journal's count of the last second.
    private void JudgePace()
    {
        _recent.Enqueue(Now);
        while (_recent.TryPeek(out var time)
            && (Now - time >= Second - Jitter || time <= judge.LastRestore + Jitter))
            _recent.Dequeue();
        judge.Require(BankJudge.KeepsPace, _recent.Count <= PerSecond, "too many checks");
    }
}
