using System.Net.Sockets;
using RaftAkka.Tcp;

namespace RaftAkka.Tests.Tcp;

[Needs(Need.Sockets)]
public sealed class SocketCallbacksTests
{
    // The switch for one socket is not public. Without it all works, but each message wakes the pool again.
    [Theory]
    [InlineData("Raft", true, "Inline"), InlineData("Raft", false, "Standby")]
    [InlineData("Replies", true, "Standby"), InlineData("Replies", false, "Standby")]
    [InlineData("Any", true, "Default"), InlineData("Unchecked", true, "Default")]
    public void Only_Raft_in_our_executables_runs_on_the_thread_of_a_socket(
        string accepted, bool isOwnProcess, string onUnix)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        var threads = SocketCallbacks.Assign(
            new PlainChannel(socket), socket, Enum.Parse<InboundMessages>(accepted), isOwnProcess);

        Assert.Equal(OperatingSystem.IsWindows() ? "Default" : onUnix, $"{threads}");
    }
}
