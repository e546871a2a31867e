using RaftAkka.Testing.Model;

namespace RaftAkka.KeyValue.Tests;

/// <summary>
/// The machine against <see cref="StoreModel"/>, over random transactions, leases, ticks, reads, compactions and snapshots. The
/// simulator's known bugs show that these requests and checks find a difference.
/// </summary>
public sealed class StoreModelTests
{
    private const int Steps = 4_000;

    [Theory]
    [InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Random_requests_have_the_results_of_the_model(int seed)
    {
        var random = new Random(seed);
        var (requests, store, check) = (new RandomRequests(random), new Store(), new ModelCheck());
        for (var step = 0; step < Steps; step++)
        {
            string? difference = null;
            switch (random.Next(20))
            {
                case 0:
                    store = store.Restored();
                    break;
                case 1:
                    var elapsed = TimeSpan.FromMilliseconds(50 * random.Next(4));   // Meets deadlines exactly.
                    store.Machine.Tick(elapsed, store.Now);
                    difference = check.Ticked(elapsed, store.Machine);
                    break;
                case < 6:
                    var revision = random.NextInt64(check.Model.CompactedRevision, check.Model.Revision + 1);
                    var query = requests.Query() with { Revision = revision };
                    difference = check.Answered(query, store.Range(query));
                    break;
                default:
                    var command = requests.Command(check.Model.Revision);
                    difference = check.Applied(command, store.Apply(command), store.Machine);
                    break;
            }

            Assert.True(difference is null, $"step {step}: {difference}");
        }
    }
}
