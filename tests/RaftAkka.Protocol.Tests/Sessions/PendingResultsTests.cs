using System.Runtime.CompilerServices;

namespace RaftAkka.Protocol.Tests.Sessions;

public sealed class PendingResultsTests
{
    private const int CountedPerResult = 128;

    [Theory]
    [InlineData(1, 20)]        // Nearly dense, in any order.
    [InlineData(2, 400)]
    [InlineData(3, 1_000_000)]   // Hardly a number next to another.
    public void Results_agree_with_a_sorted_list(int seed, int spread)
    {
        var random = new Random(seed);
        var results = new PendingResults();
        var model = new SortedList<long, byte[]>();
        var acknowledged = 0L;

        for (var step = 0; step < 5_000; step++)
        {
            var sequence = acknowledged + 1 + random.Next(spread);
            var isThere = results.Find(sequence, out var at);
            Assert.Equal(model.ContainsKey(sequence), isThere);
            if (isThere)
            {
                Assert.Equal(model[sequence], results[at].Result.ToArray());
            }
            else
            {
                model.Add(sequence, new byte[random.Next(4)]);
                results.Insert(at, sequence, model[sequence]);
            }

            // Now and then, so that the ring both grows and wraps around.
            if (random.Next(20) == 0)
            {
                acknowledged += random.Next(spread / 2);
                results.ForgetThrough(acknowledged);
                while (model.Count > 0 && model.Keys[0] <= acknowledged) model.RemoveAt(0);
            }

            if (random.Next(100) == 0) results = new PendingResults(results);
            Assert.Equal(model.Keys, Enumerable.Range(0, results.Count).Select(i => results[i].Sequence));
            Assert.Equal(model.Values.Sum(result => result.Length + CountedPerResult), results.Bytes);
        }
    }

    [Fact]
    public void A_copy_does_not_change_with_its_original()
    {
        var results = OfOneByte(20);
        var copy = new PendingResults(results);

        results.ForgetThrough(15);
        copy.Insert(20, 21, new byte[1]);

        Assert.Equal((5, 16L, 5L * (1 + CountedPerResult)), (results.Count, results[0].Sequence, results.Bytes));
        Assert.Equal((21, 1L, 21L * (1 + CountedPerResult)), (copy.Count, copy[0].Sequence, copy.Bytes));
    }

    [Theory]
    [InlineData(17)]      // Just grown.
    [InlineData(4097)]
    [InlineData(8192)]
    public void Results_need_no_more_memory_than_is_counted(int count)
    {
        var results = OfOneByte(count);
        for (var acknowledged = 0; acknowledged <= count; acknowledged++)
        {
            results.ForgetThrough(acknowledged);
            results.TrimExcess();

            const int arrayOfOneByte = 32, placesOfAnEmptySession = 16;
            var memory = (results.Count * arrayOfOneByte) + (results.Capacity * Unsafe.SizeOf<PendingResults.Pending>());
            Assert.InRange(
                memory, 0, results.Bytes + (placesOfAnEmptySession * Unsafe.SizeOf<PendingResults.Pending>()));
        }
    }

    private static PendingResults OfOneByte(int count)
    {
        var results = new PendingResults();
        for (var number = 1; number <= count; number++) results.Insert(number - 1, number, new byte[1]);
        return results;
    }
}
