using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using RaftAkka.Dispatch;
using RaftAkka.Platform;
using RaftAkka.Tcp;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Dispatch;

[Needs(Need.Sockets)]
public sealed class SocketThreadsTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Socket> _sockets = [];
    private readonly TaskCompletionSource _end = new();
    private long _waitingOnPool;
    private bool _lacksThreads;

    public SocketThreadsTests() => _listener.Start();

    private SocketThreads Threads => field ??= Start(threadsMax: 2);

    [FactOn(Systems.Linux)]
    public async Task Work_follows_the_callback_on_its_thread_and_gets_none_of_its_context()
    {
        var local = new AsyncLocal<string?>();
        var following = new Work(() => Assert.Null(local.Value));

        var callback = OnPacket(Connect(), () =>
        {
            local.Value = "left";
            Assert.True(SocketThreads.TryFollow(following));
            Assert.False(SocketThreads.TryFollow(new Work()));   // It would wait for the first.
            Assert.False(following.HasBegun.IsCompleted);
        });

        Assert.Same(await callback.Ended, await following.Ended);
        Assert.Equal(SocketThreads.Name, (await following.Ended).Name);
    }

    [FactOn(Systems.Linux)]
    public async Task The_same_socket_is_read_while_work_blocks_and_the_last_thread_takes_no_such_work()
    {
        var link = Connect();
        var (first, second) = (Blocking(), Blocking());
        OnPacket(link, () => SocketThreads.TryFollow(first));
        Assert.False((await first.HasBegun).IsThreadPoolThread);

        OnPacket(link, () => SocketThreads.TryFollow(second));
        Assert.True((await second.HasBegun).IsThreadPoolThread);

        Assert.False((await OnPacket(link).Ended).IsThreadPoolThread);
    }

    [FactOn(Systems.Linux)]
    public async Task Nothing_follows_work_that_may_block()
    {
        var following = new Work(() => Assert.False(SocketThreads.TryFollow(new Work())));

        OnPacket(Connect(), () => SocketThreads.TryFollow(following));

        await following.Ended;
    }

    [FactOn(Systems.Linux)]
    public async Task A_serializer_that_blocks_holds_up_no_other_socket()
    {
        var serializer = OnPacket(Connect(SocketWork.Application), () => _end.Task.Wait(Patience.Limit));
        Assert.False((await serializer.HasBegun).IsThreadPoolThread);

        Assert.False((await OnPacket(Connect()).Ended).IsThreadPoolThread);
    }

    [FactOn(Systems.Linux)]
    public async Task Without_a_second_thread_work_that_may_block_goes_to_the_pool()
    {
        var (link, following) = (Connect(), new Work());
        _lacksThreads = true;

        OnPacket(link, () => SocketThreads.TryFollow(following));

        Assert.True((await following.Ended).IsThreadPoolThread);
        Assert.True((await OnPacket(Connect(SocketWork.Application)).Ended).IsThreadPoolThread);
    }

    [FactOn(Systems.Linux)]
    public void Without_a_first_thread_they_take_no_socket()
    {
        _lacksThreads = true;

        Assert.False(Create(threadsMax: 2).TryStart(1));
    }

    [TheoryOn(Systems.Linux)]
    [InlineData("Opening", 0, true), InlineData("Application", 0, false), InlineData("Application", 1, true)]
    [InlineData("Own", 1, false)]
    public async Task Handshakes_and_a_server_beside_a_busy_pool_run_on_the_pool(
        string work, long waitingOnPool, bool isOnPool)
    {
        _waitingOnPool = waitingOnPool;

        var thread = await OnPacket(Connect(Enum.Parse<SocketWork>(work))).Ended;

        Assert.Equal(isOnPool, thread.IsThreadPoolThread);
    }

    [Theory]
    [InlineData("raft", true, "Own"), InlineData("raft", false, "Application")]
    [InlineData("replies", false, "Own")]
    [InlineData("any", true, "Application"), InlineData("unchecked", true, "Application")]
    public void Only_clients_and_our_executables_have_callbacks_that_never_block(
        string accepted, bool isOwnProcess, string work)
    {
        var settings = TcpSettings.From(ConfigurationFactory.ParseString($"inbound-messages = {accepted}"));

        Assert.Equal(work, $"{settings.WorkIn(isOwnProcess)}");
    }

    [FactOn(Systems.Linux)]
    public async Task A_close_ends_the_wait_and_each_later_one()
    {
        var (watch, _) = Connect();
        var (before, after) = (new Work(), new Work());
        watch.When(Readiness.Readable, before.Execute);

        watch.Socket.Dispose();
        watch.Close();
        watch.When(Readiness.Writable, after.Execute);

        await Task.WhenAll(before.Ended, after.Ended);
        watch.Receive(new byte[1], out var error);
        Assert.Equal(SocketError.OperationAborted, error);
    }

    [FactOn(Systems.Linux)]
    public async Task The_late_close_of_a_watch_does_not_touch_the_next_socket()
    {
        var (old, _) = Connect();
        var (ofOld, ofNext) = (new Work(), new Work());
        old.When(Readiness.Readable, ofOld.Execute);
        old.Socket.Dispose();

        // It usually gets the same file descriptor.
        var (next, peer) = Connect();
        next.When(Readiness.Readable, ofNext.Execute);
        old.Close();
        await ofOld.Ended;
        Assert.False(ofNext.HasBegun.IsCompleted);

        peer.Send([1]);
        await ofNext.Ended;
    }

    [FactOn(Systems.Linux)]
    public async Task A_socket_that_is_always_readable_takes_turns_with_the_others()
    {
        var (flooded, peer) = Connect();
        var again = new Work();
        peer.Send([1]);
        flooded.When(Readiness.Readable, WaitAgain);
        await again.HasBegun;

        await OnPacket(Connect()).Ended;

        void WaitAgain()
        {
            again.Execute();
            if (!_end.Task.IsCompleted) flooded.When(Readiness.Readable, WaitAgain);
        }
    }

    [FactOn(Systems.Linux)]
    public async Task A_channel_sends_all_bytes_to_a_slow_reader_and_fails_when_that_resets()
    {
        var (watch, peer) = Connect();
        watch.Socket.SendBufferSize = 64 * 1024;
        var bytes = System.Security.Cryptography.RandomNumberGenerator.GetBytes(16 << 20);
        var (first, second) = (new Work(), new Work());
        var channel = new WatchedChannel(watch) { Sent = first.Execute };
        Assert.True(channel.Send(bytes, bytes.Length));

        var received = new byte[bytes.Length];
        await using var stream = new NetworkStream(peer);
        await stream.ReadExactlyAsync(received).AsTask().WaitAsync(Patience.Limit);
        await first.Ended;
        Assert.Equal(SocketError.Success, channel.SendError);
        Assert.True(bytes.AsSpan().SequenceEqual(received));

        peer.ReceiveBufferSize = 64 * 1024;
        channel.Sent = second.Execute;
        Assert.True(channel.Send(bytes, bytes.Length));
        peer.Close(timeout: 0);
        await second.Ended;
        Assert.NotEqual(SocketError.Success, channel.SendError);
    }

    public void Dispose()
    {
        _end.SetResult();
        _sockets.ForEach(socket => socket.Dispose());
        _listener.Dispose();
    }

    private static Work OnPacket((SocketWatch Watch, Socket Peer) link, Action? run = null)
    {
        var callback = new Work(() =>
        {
            link.Watch.Receive(new byte[1], out _);
            run?.Invoke();
        });
        link.Watch.When(Readiness.Readable, callback.Execute);
        link.Peer.Send([1]);
        return callback;
    }

    private Work Blocking() => new(() => _end.Task.Wait(Patience.Limit));

    private SocketThreads Create(int threadsMax) => new(Epoll.TryCreate()!, threadsMax)
    {
        WaitingOnPool = () => _waitingOnPool,
        StartThread = thread =>
            (_lacksThreads ? throw new InsufficientMemoryException() : thread).UnsafeStart(),
    };

    private SocketThreads Start(int threadsMax)
    {
        var threads = Create(threadsMax);
        Assert.True(threads.TryStart(1));
        return threads;
    }

    private (SocketWatch Watch, Socket Peer) Connect(SocketWork work = SocketWork.Own)
    {
        var own = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        own.Connect(_listener.LocalEndpoint);
        own.Blocking = false;
        _sockets.AddRange(own, _listener.AcceptSocket());
        return (new SocketWatch(own, Threads) { Work = work }, _sockets[^1]);
    }

    private sealed class Work(Action? run = null) : IThreadPoolWorkItem
    {
        private readonly TaskCompletionSource<Thread> _begun =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        private readonly TaskCompletionSource<Thread> _ended =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Thread> HasBegun => _begun.Task.WaitAsync(Patience.Limit);

        public Task<Thread> Ended => _ended.Task.WaitAsync(Patience.Limit);

        public void Execute()
        {
            _begun.TrySetResult(Thread.CurrentThread);
            if (Record.Exception(() => run?.Invoke()) is { } failure) _ended.TrySetException(failure);
            else _ended.TrySetResult(Thread.CurrentThread);
        }
    }
}
