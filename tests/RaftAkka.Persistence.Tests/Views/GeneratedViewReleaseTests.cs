using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Random series of releases and rollbacks, none of which raises the view's version.</summary>
[Needs(Need.RealTime)]
public sealed class GeneratedViewReleaseTests
{
    private const int LongHistory = 600;

    private static readonly Release[] Releases = [Of<Adding>(), Of<Doubling>(), Of<Weighting>()];

    private interface IRule
    {
        static abstract long Next(long total, int amount);
    }

    [Fact]
    public async Task After_each_deploy_the_rows_are_what_its_handler_makes_of_all_events()
    {
        foreach (var seed in Enumerable.Range(1, Sweep.Of(whole: 20, part: 1))) await RunAsync(seed);
    }

    private static Release Of<TRule>()
        where TRule : IRule => new(copy => copy.Start<SumBook, Keeper<TRule>>(), TRule.Next);

    private static async Task RunAsync(int seed)
    {
        using var folder = new TempFolder();
        var random = new Random(seed);
        var (amounts, last, file) = (new List<int>(), (Release?)null, "");

        // With five deploys of three releases, some must come back.
        foreach (var deploy in Enumerable.Range(0, 5))
        {
            var release = deploy == 1 ? last! : Releases.Where(one => one != last).ElementAt(random.Next(2));
            await using var copy = new LedgerCopy(At(folder["journal"]), folder["views"]);
            release.Start(copy);
            int[] next = [.. new int[deploy == 3 ? LongHistory : 3].Select(_ => random.Next(1, 10))];
            await copy.BookAsync("a", next);
            amounts.AddRange(next);

            Assert.Equal($"a={amounts.Aggregate(0L, release.Next)}", await copy.ShowAsync());
            await Within.Eventually("other files are deleted", () => copy.Files.Length == 1);
            Assert.True((release == last) == (copy.Files[0] == file), $"Seed {seed}, deploy {deploy}.");
            (last, file) = (release, copy.Files[0]);
        }
    }

    private sealed record Release(Action<LedgerCopy> Start, Func<long, int, long> Next);

    private sealed class Adding : IRule
    {
        public static long Next(long total, int amount) => total + amount;
    }

    private sealed class Doubling : IRule
    {
        public static long Next(long total, int amount) => total + (2 * amount);
    }

    private sealed class Weighting : IRule
    {
        public static long Next(long total, int amount) => ((31 * total) + amount) % 1_000_003;
    }

    private sealed class Keeper<TRule> : IViewHandler<SumBook>
        where TRule : IRule
    {
        public async Task HandleAsync(
            EventEnvelope envelope, SumBook rows, CancellationToken cancellationToken)
        {
            var sum = await rows.Sums.SingleOrDefaultAsync(cancellationToken)
                ?? rows.Add(new Sum { Id = envelope.PersistenceId }).Entity;
            sum.Total = TRule.Next(sum.Total, ((Booked)envelope.Event).Amount);
        }
    }
}
