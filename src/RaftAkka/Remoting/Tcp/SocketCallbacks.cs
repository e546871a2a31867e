using System.Net.Sockets;
using RaftAkka.Dispatch;

namespace RaftAkka.Tcp;

/// <summary>The threads that can run the callbacks of a connection.</summary>
internal enum CallbackThreads
{
    /// <summary>As for any socket of the process: the pool, by default.</summary>
    Default,

    /// <summary>Those of <see cref="PoolWork"/>. The socket's thread only queues the work.</summary>
    Pool,

    /// <summary>The <see cref="StandbyThreads"/>. The socket's thread only wakes one.</summary>
    Standby,

    /// <summary>
    /// The socket's thread. With one write in flight, this saves a third of the servers' CPU time.
    /// </summary>
    Inline,
}

/// <summary>Keeps the callbacks of Raft's connections off the pool, where that is safe.</summary>
internal static class SocketCallbacks
{
    /// <summary>Call before the first read, after the channel has got its callbacks.</summary>
    /// <param name="channel">The connection, after any TLS handshake.</param>
    /// <param name="socket">Its socket.</param>
    /// <param name="accepted">The messages that it carries.</param>
    /// <param name="isOwnProcess">False if the sockets' threads also serve an application.</param>
    /// <returns>The threads that run its callbacks from now on.</returns>
    public static CallbackThreads Assign(
        ByteChannel channel, Socket socket, InboundMessages accepted, bool isOwnProcess)
    {
        var threads = Choose(channel, accepted, isOwnProcess);
        if (threads == CallbackThreads.Default || !InlineCompletions.TryEnable(socket))
            return CallbackThreads.Default;
        if (threads == CallbackThreads.Pool) ((TlsChannel)channel).LeaveSocketThread();
        if (threads != CallbackThreads.Standby) return threads;

        Action<IThreadPoolWorkItem> runner = accepted == InboundMessages.Replies
            ? StandbyThreads.Shared.Run
            : StandbyThreads.Shared.RunIfPoolIsIdle;
        channel.Received = new Callback(channel.Received, runner).HandOver;
        channel.Sent = new Callback(channel.Sent, runner).HandOver;
        return threads;
    }

    private static CallbackThreads Choose(ByteChannel channel, InboundMessages accepted, bool isOwnProcess)
    {
        // An application's messages need the pool.
        if (accepted is not (InboundMessages.Raft or InboundMessages.Replies)) return CallbackThreads.Default;

        var mayRunInline = InlineCompletions.AreForAll || (isOwnProcess && !InlineCompletions.AreDeclined);

        // TLS decrypts before it calls back, which would keep the thread from an application's sockets.
        if (channel is TlsChannel) return mayRunInline ? CallbackThreads.Inline : CallbackThreads.Pool;

        return mayRunInline && accepted == InboundMessages.Raft
            ? CallbackThreads.Inline
            : CallbackThreads.Standby;
    }

    private sealed class Callback(Action run, Action<IThreadPoolWorkItem> runner) : IThreadPoolWorkItem
    {
        public void HandOver() => runner(this);

        public void Execute() => run();
    }
}
