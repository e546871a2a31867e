using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace RaftAkka.Tcp;

/// <summary>
/// On Unix, threads of .NET wait for all sockets of the process, and pass each event to the pool. For a
/// socket with inline completions, such a thread calls back directly.
/// </summary>
/// <remarks>
/// .NET's public switch does that for all sockets, so we never set it. A library that blocks after an
/// <c>await</c>, as the AWS SDK does to parse a body, would wait for bytes that only its own thread can
/// deliver. Raft's connections on that thread would stop, too.
/// </remarks>
internal static class InlineCompletions
{
    private static readonly string? PublicSwitch =
        Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS");

    private static volatile bool _isUnavailable = OperatingSystem.IsWindows();

    /// <summary>Whether the user has turned them on for all sockets.</summary>
    public static bool AreForAll => PublicSwitch == "1";

    /// <summary>Whether the user has turned them off.</summary>
    public static bool AreDeclined => PublicSwitch is not (null or "1");

    /// <returns>False if the runtime cannot.</returns>
    public static bool TryEnable(Socket socket)
    {
        if (_isUnavailable) return false;

        try
        {
            PreferInlineCompletions(socket, true);
            return true;
        }
        catch (MissingMethodException)
        {
            _isUnavailable = true;
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    private static extern void PreferInlineCompletions(Socket socket, bool value);
}
