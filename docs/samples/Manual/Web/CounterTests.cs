using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Counting;

/// <summary>The README's aggregate.</summary>
public sealed class CounterTests
{
    [Fact]
    public async Task A_counter_answers_with_its_new_total()
    {
        var counter = new AggregateTest<Total>(() => new Counter()).Given(new Added(2));

        Assert.Equal(new Total(5), await counter.ExecuteAsync(new Add(3)));
    }
}
