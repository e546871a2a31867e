using Akka.Event;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Persistence.Tests.Plugins;

public sealed class QueryStartsTests
{
    [Fact]
    public void A_busy_id_does_not_erase_where_the_reader_of_a_quiet_one_has_stopped()
    {
        var starts = new QueryStarts(NoLogger.Instance);
        byte[] quiet = [1], busy = [2];
        starts.OnDelivered(quiet, sequenceNr: 7, offset: 42);

        for (var number = 1; number <= 100_001; number++) starts.OnDelivered(busy, number, 42 + number);

        Assert.Equal((42, 0), (starts.OffsetOf(quiet, 7), starts.OffsetOf(quiet, 6)));
    }
}
