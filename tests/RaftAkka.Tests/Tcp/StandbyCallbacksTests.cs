using System.Net.Sockets;
using RaftAkka.Tcp;

namespace RaftAkka.Tests.Tcp;

public sealed class StandbyCallbacksTests
{
    // The switch is not public. Without it clients still work, but their answers wake the pool again.
    [Fact]
    public void The_runtime_has_the_switch_for_one_socket_on_Unix()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        var isUsed = StandbyCallbacks.TryUse(new PlainChannel(socket), socket, InboundMessages.Replies);

        Assert.Equal(!OperatingSystem.IsWindows(), isUsed);
    }
}
