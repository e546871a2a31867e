using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Dispatch;

namespace RaftAkka.Tcp;

/// <summary>
/// Runs the callbacks of a connection on the <see cref="StandbyThreads"/> instead of the pool.
/// </summary>
/// <remarks>
/// On Unix, one thread of .NET waits for all sockets of the process, and passes each event to the pool. For
/// this socket it calls back directly. It still has to serve the application's sockets, so the callback only
/// wakes a standby thread. That rules out TLS, which decrypts before it calls back.
/// </remarks>
internal static class StandbyCallbacks
{
    private static readonly bool CompletesAllInline =
        Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS") == "1";

    private static volatile bool _isUnavailable = OperatingSystem.IsWindows();

    /// <summary>Call before the first read, after the channel has got its callbacks.</summary>
    /// <returns>False if they gain nothing, or the runtime cannot; the channel is then unchanged.</returns>
    public static bool TryUse(ByteChannel channel, Socket socket, InboundMessages accepted)
    {
        if (_isUnavailable || RunnerFor(accepted) is not { } runner) return false;

        try
        {
            PreferInlineCompletions(socket, true);
        }
        catch (MissingMethodException)
        {
            _isUnavailable = true;
            return false;
        }

        channel.Received = new Callback(channel.Received, runner).HandOver;
        channel.Sent = new Callback(channel.Sent, runner).HandOver;
        return true;
    }

    // Servers in the executables run on the sockets' thread, and an application's messages need the pool.
    private static Action<IThreadPoolWorkItem>? RunnerFor(InboundMessages accepted) => accepted switch
    {
        InboundMessages.Replies => StandbyThreads.Shared.Run,
        InboundMessages.Raft when !CompletesAllInline => StandbyThreads.Shared.RunIfPoolIsIdle,
        _ => null,
    };

    // .NET's public switch, DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS, sets this for all sockets.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    private static extern void PreferInlineCompletions(Socket socket, bool value);

    private sealed class Callback(Action run, Action<IThreadPoolWorkItem> runner) : IThreadPoolWorkItem
    {
        public void HandOver() => runner(this);

        public void Execute() => run();
    }
}
