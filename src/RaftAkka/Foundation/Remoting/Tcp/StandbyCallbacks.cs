using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Dispatch;

namespace RaftAkka.Tcp;

/// <summary>
/// Runs the callbacks of a client's connection on the <see cref="StandbyThreads"/> instead of the pool.
/// </summary>
/// <remarks>
/// On Unix, one thread of .NET waits for all sockets of the process, and passes each event to the pool. For
/// this socket it calls back directly. It still has to serve the application's sockets, so the callback only
/// wakes a standby thread. That rules out TLS, which decrypts before it calls back.
/// </remarks>
internal static class StandbyCallbacks
{
    private static volatile bool _isUnavailable = OperatingSystem.IsWindows();

    /// <summary>Call before the first read, after the channel has got its callbacks.</summary>
    /// <returns>False if this runtime always uses the pool; the channel is then unchanged.</returns>
    public static bool TryUse(ByteChannel channel, Socket socket)
    {
        if (_isUnavailable) return false;

        try
        {
            PreferInlineCompletions(socket, true);
        }
        catch (MissingMethodException)
        {
            _isUnavailable = true;
            return false;
        }

        channel.Received = new Callback(channel.Received).HandOver;
        channel.Sent = new Callback(channel.Sent).HandOver;
        return true;
    }

    // .NET's public switch, DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS, sets this for all sockets.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    private static extern void PreferInlineCompletions(Socket socket, bool value);

    private sealed class Callback(Action run) : IThreadPoolWorkItem
    {
        public void HandOver() => StandbyThreads.Shared.Run(this);

        public void Execute() => run();
    }
}
