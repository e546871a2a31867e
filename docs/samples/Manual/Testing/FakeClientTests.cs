using RaftAkka.Client;
using RaftAkka.Protocol;
using Xunit;

namespace Manual;

public sealed class FakeClientTests
{
    [Fact]
    public async Task A_guest_may_try_again_while_the_cluster_is_down() =>
        Assert.Equal(Reservation.TryAgain, await new TicketDesk(new NoLeader()).ReserveAsync("4A", "ann"));

    private sealed class NoLeader : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken stop) =>
            throw new CommandNotAppliedException("no leader");

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency reads, TimeSpan? timeout, CancellationToken stop) =>
            throw new QueryFailedException("no leader");
    }
}
