using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

[Needs(Need.Sockets | Need.Processes)]
public sealed class OtherTransportTests
{
    [Fact]
    public async Task Only_the_native_executable_refuses_DotNetty()
    {
        using var server = new OneServer();
        await File.AppendAllTextAsync(
            server.NodeFile,
            """

            akka.remote.dot-netty.tcp.transport-class =
              "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote"
            """);

        using var check = RunningTool.StartProgram(Built.Executable, "check", server.NodeFile);
        var ended = await check.EndedAsync();

        Assert.Equal(Built.IsNative ? 2 : 0, ended.Status);
        Assert.Equal(Built.IsNative, ended.Error.Contains("the build for .NET", StringComparison.Ordinal));
    }
}
