using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>
/// Random series of compiled releases and rollbacks, with renames, defaults, a view and a long history. A
/// release is refused exactly if it would hide events or change their meaning. Otherwise its states and rows
/// are what its code makes of all events.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class GeneratedDeployTests
{
    private const int Deploys = 7;
    private const int LongHistory = 600;

    private static readonly string[] Ids = ["ann", "bob"];

    [Fact]
    public async Task Each_release_is_refused_or_equals_a_replay_from_the_first_event()
    {
        var refusals = 0;
        foreach (var seed in Enumerable.Range(1, Sweep.Of(whole: 40, part: 1)))
            refusals += await new Series(seed).RunAsync();

        Assert.True(refusals > 0);
    }

    private sealed record Booking(string Id, int Amount, int? Fee);

    private sealed class Series(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly List<LedgerRelease> _ran = [];
        private readonly List<Booking> _events = [];

        /// <returns>The number of refused releases.</returns>
        public async Task<int> RunAsync()
        {
            using var folder = new TempFolder();
            for (var deploy = 0; deploy < Deploys; deploy++)
            {
                var release = Draw();
                await using var instance =
                    await LedgerInstance.StartAsync(release, folder["data"], folder["views"]);
                var refusal = await instance.RefusalAsync();
                Assert.True(MustRefuse(release) == refusal is not null, $"{Story(release)}\n{refusal}");
                if (refusal is not null)
                {
                    await CheckRefusedAsync(instance, refusal);
                    continue;
                }

                await CheckAsync(instance, release);
                await BookAsync(instance, release, count: deploy == 0 ? LongHistory : _random.Next(1, 150));
                await CheckAsync(instance, release);
                _ran.Add(release);
            }

            return Deploys - _ran.Count;
        }

        private static async Task CheckRefusedAsync(LedgerInstance instance, string refusal)
        {
            Func<string, Task>[] calls = [instance.StateAsync, instance.RowAsync];
            foreach (var call in calls)
                Assert.Contains(refusal, (await Assert.ThrowsAnyAsync<Exception>(() => call("ann"))).Message);
        }

        private LedgerRelease Draw() => _ran is [] ? new LedgerRelease()
            : _ran.Count > 1 && _random.Next(4) == 0 ? _ran[_random.Next(_ran.Count - 1)]
            : _ran[^1].Edit(_random).Edit(_random);

        // The first release stores events without a fee. A parameter without a default reads them as 0.
        private bool MustRefuse(LedgerRelease release)
        {
            var readAs = _ran.Where(one => one.HasFee).Select(one => one.DefaultFee ?? 0).ToList();
            return release.HidesData || (release.HasFee
                && (readAs is [] ? release.DefaultFee is null : !readAs.Contains(release.DefaultFee ?? 0)));
        }

        private async Task BookAsync(LedgerInstance instance, LedgerRelease release, int count)
        {
            var (id, fee) = (Ids[_random.Next(Ids.Length)], _random.Next(4));
            int[] amounts = [.. new int[count].Select(_ => _random.Next(1, 10))];
            await instance.BookAsync(id, amounts, fee);
            _events.AddRange(amounts.Select(one => new Booking(id, one, release.HasFee ? fee : null)));
        }

        private async Task CheckAsync(LedgerInstance instance, LedgerRelease release)
        {
            foreach (var id in Ids)
            {
                var sum = _events.Where(one => one.Id == id)
                    .Sum(one => (long)one.Amount + (release.HasFee ? one.Fee ?? release.DefaultFee ?? 0 : 0));
                var expected = (State: release.FactorOfState * sum, Row: release.FactorOfRow * sum);
                var actual = (await instance.StateAsync(id), await instance.RowAsync(id));
                Assert.True(expected == actual, $"{Story(release)}\n{id} has {actual}; expected {expected}.");
            }
        }

        private string Story(LedgerRelease release) =>
            $"Seed {seed}. The releases were:\n{string.Join('\n', _ran.Append(release))}";
    }
}
