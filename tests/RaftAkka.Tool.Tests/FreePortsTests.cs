using RaftAkka.Tool.Up;

namespace RaftAkka.Tool.Tests;

[Needs(Need.Sockets)]
public sealed class FreePortsTests
{
    // The kernel holds the reservation, so another process gets the same answer.
    [Fact]
    public void A_port_that_was_found_is_free_for_a_server_and_taken_for_another_search() =>
        Assert.All(FreePorts.Find(3), port =>
        {
            Assert.True(FreePorts.IsFree(port));
            Assert.False(FreePorts.TryReserve(port));
        });
}
