using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// Sends commands and queries to a cluster and returns their results as tasks. Safe to use from many threads; one instance
/// serves a whole process. Commands in flight at the same time may be applied in any order.
/// </summary>
/// <remarks>
/// A command ends in exactly one of these ways: with its result; with <see cref="CommandNotAppliedException"/>: it was not
/// applied, and never will be; with <see cref="OutcomeUnknownException"/>: it may be applied or not; or, if the caller's
/// token ended it, with <see cref="CallCanceledException"/>, which tells which of the last two is true. A query ends with
/// its result, with <see cref="QueryFailedException"/> or with <see cref="CallCanceledException"/>.
/// </remarks>
public sealed class RaftClient
    : IRaftClient, IOrderingClient, IUrgentClient, IChecksCommandClass, IAsyncDisposable, IDisposable
{
    // Limits a backup if the caller has supplied the client's actor, which may never reply.
    private static readonly TimeSpan BackupTimeoutMax = TimeSpan.FromDays(1);

    // Limits a poll before the client is started, or if the caller has supplied the client's actor.
    private static readonly TimeSpan PollTimeout = TimeSpan.FromDays(1);

    private readonly TimeSpan _timeout;
    private readonly IRequestChannel _channel;
    private readonly Action<ClientCall> _withdraw;

    /// <summary>
    /// Creates a client that sends each <see cref="ClientCall"/> to the given actor, such as a test probe.
    /// Stopping the client does not stop the actor. If the actor never answers a call, the call ends with an
    /// unknown outcome one second after its timeout.
    /// </summary>
    /// <param name="actor">An actor in this process that answers the calls.</param>
    /// <param name="timeout">The default timeout of a call.</param>
    public RaftClient(IActorRef actor, TimeSpan timeout)
        : this(timeout, new AnyActorChannel(actor))
    {
    }

    /// <summary>
    /// Creates a client before its actor system exists. Calls wait for <see cref="StartIn"/>, at most for
    /// their timeouts. The timeouts restart when the client starts.
    /// </summary>
    /// <param name="timeout">The default timeout of a call.</param>
    internal RaftClient(TimeSpan timeout)
        : this(timeout, new OwnActorChannel())
    {
    }

    private RaftClient(TimeSpan timeout, IRequestChannel channel)
    {
        ThrowIfNotPositive(timeout, nameof(timeout));
        (_timeout, _channel, _withdraw) = (timeout, channel, channel.Withdraw);
    }

    /// <summary>
    /// Returns the client that the <c>raft</c> section of an actor system's HOCON configures. The first call
    /// starts it, like <see cref="StartBeside"/>. All callers share it, so do not dispose it.
    /// </summary>
    /// <exception cref="RaftConfigurationException">The message lists the invalid settings.</exception>
    public static RaftClient For(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return DefaultClient.Of(system);
    }

    /// <summary>
    /// Starts a client in a separate actor system, so the caller's system keeps its serializers and needs no
    /// remoting. The client logs to the caller's system, and stops after that system's actors.
    /// </summary>
    /// <param name="system">The caller's actor system.</param>
    /// <param name="config">A configuration whose section <c>raft</c> has the client's settings.</param>
    /// <exception cref="RaftConfigurationException">The message lists the invalid settings.</exception>
    public static RaftClient StartBeside(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(config);
        return OwnClient.Beside(system, config, "The Raft client", isAlone: true).StopWith(system);
    }

    /// <summary>
    /// Starts a client in an actor system. It runs until it is stopped, or the actor system terminates.
    /// </summary>
    /// <param name="system">The caller's actor system, with Akka.Remote and RaftAkka's serializer.</param>
    /// <param name="settings">The cluster, its seeds, and the client's limits.</param>
    /// <param name="name">
    /// The name of the client's actor below <c>/user</c>; if null, Akka chooses one.
    /// </param>
    /// <exception cref="RaftConfigurationException">
    /// The settings are invalid, or the actor system lacks remoting or RaftAkka's serializer. The message lists every
    /// mistake.
    /// </exception>
    /// <exception cref="InvalidActorNameException">The name is invalid or in use.</exception>
    public static RaftClient Start(ActorSystem system, RaftClientSettings settings, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        settings.Validate();
        var client = new RaftClient(settings.Timeout);
        client.StartIn(system, settings, name);
        return client;
    }

    /// <summary>
    /// Starts a client that finds the servers through a function. A test can use it to substitute a probe for
    /// a server's <c>sessions</c> actor.
    /// </summary>
    /// <param name="system">The caller's actor system.</param>
    /// <param name="settings">The cluster, its seeds, and the client's limits.</param>
    /// <param name="servers">
    /// Finds a server's <c>sessions</c> actor by the server's address. Called on any thread; must not throw or block. A
    /// server for which it throws counts as one that does not answer.
    /// </param>
    /// <param name="name">
    /// The name of the client's actor below <c>/user</c>; if null, Akka chooses one.
    /// </param>
    /// <exception cref="RaftConfigurationException">
    /// The settings are invalid; the message lists every mistake.
    /// </exception>
    /// <exception cref="InvalidActorNameException">The name is invalid or in use.</exception>
    public static RaftClient Start(
        ActorSystem system, RaftClientSettings settings, Func<string, ICanTell> servers, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentNullException.ThrowIfNull(servers);
        settings.Validate();
        var client = new RaftClient(settings.Timeout);
        client.StartActor(system, settings, servers, name);
        return client;
    }

    /// <summary>Starts a client that was made before its actor system. Call it once, with valid settings.</summary>
    internal void StartIn(ActorSystem system, RaftClientSettings settings, string? name = null)
    {
        ClientSystem.Check(system);
        StartActor(
            system, settings, new RemoteServers(system, settings.ServerSystem, settings.Group).At, name,
            new LocalServers(RaftHost.Of(system), settings).IsInOwnHost);
    }

    internal void StartActor(
        ActorSystem system, RaftClientSettings settings, Func<string, ICanTell> servers, string? name,
        Predicate<string>? isLocal = null)
    {
        var channel = (OwnActorChannel)_channel;

        // A random name, because it must be unique among the cluster's clients, across machines and restarts.
        var client = RandomNumberGenerator.GetHexString(24, lowercase: true);
        var random = new Random(RandomNumberGenerator.GetInt32(int.MaxValue));
        var props = RaftClientActor.Props(
            settings, new ServersByAddress(servers, Logging.GetLogger(system, typeof(RaftClient)), isLocal), client, random,
            CommandSession.DrawToken, channel.Submissions);

        // The actor system of a test may lack RaftAkka's configuration: the client runs on the default dispatcher there.
        if (system.Dispatchers.HasDispatcher(CallerRunsDispatcher.Name)) props = props.WithDispatcher(CallerRunsDispatcher.Name);
        if (isLocal is not null && ClientSystem.RunsOnlyClients(system))   // Null with the caller's function.
            channel.Submissions.RunsNoUserCode =
                static () => !HostShare.All.Exists(one => one.Server is not null);
        channel.Submissions.IsCalledOnPool = settings.IsCalledOnPool;
        Telemetry = new CallTelemetry(settings, system.Scheduler, Logging.GetLogger(system, typeof(RaftClient)));
        channel.Connect(system.ActorOf(props, name));
    }

    /// <summary>Executes a command exactly once, even if it has to be sent several times.</summary>
    /// <param name="command">The command, as the state machine gets it. Do not change it until the task ends.</param>
    /// <param name="timeout">How long to try; if null, the client's default.</param>
    /// <param name="cancellationToken">Ends the call. It cannot recall a command that was sent.</param>
    /// <exception cref="CommandNotAppliedException">
    /// The command was not applied, and never will be: it was refused, or no leader accepted it.
    /// </exception>
    /// <exception cref="OutcomeUnknownException">The command was sent, and its result did not come in time.</exception>
    /// <exception cref="CallCanceledException">The token ended the call.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is not positive.</exception>
    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        CallAsync(NewCall(ClientCallKind.Command, command, timeout, ReadConsistency.Linearizable), cancellationToken);

    /// <summary>
    /// Queries the state machine; the answer reflects every command that was acknowledged before the call.
    /// </summary>
    /// <param name="query">The query, as the state machine gets it. Do not change it until the task ends.</param>
    /// <param name="timeout">How long to try; if null, the client's default.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QueryFailedException">
    /// The query was refused, or not answered in time. It is always safe to ask again.
    /// </exception>
    /// <exception cref="CallCanceledException">The token ended the call.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is not positive.</exception>
    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        QueryAsync(query, ReadConsistency.Linearizable, timeout, cancellationToken);

    /// <summary>Queries the state machine with a consistency of the caller's choice.</summary>
    /// <param name="query">The query, as the state machine gets it. Do not change it until the task ends.</param>
    /// <param name="consistency">The consistency that the answer must have.</param>
    /// <param name="timeout">How long to try; if null, the client's default.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <inheritdoc cref="QueryAsync(ReadOnlyMemory{byte}, TimeSpan?, CancellationToken)" path="/exception"/>
    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        if (!Enum.IsDefined(consistency)) throw new ArgumentOutOfRangeException(nameof(consistency));
        return CallAsync(NewCall(ClientCallKind.Query, query, timeout, consistency), cancellationToken);
    }

    /// <summary>
    /// Sends a query that the server holds until the state machine has new data (<see cref="ILongPolling"/>),
    /// at most for <see cref="ILongPolling.TimeMax"/>. A state machine without long polling answers at once.
    /// The call has no timeout: while no server answers, the client repeats the query.
    /// </summary>
    /// <param name="query">The query, as the state machine gets it.</param>
    /// <param name="consistency">
    /// The consistency that the answer must have. A linearizable answer reflects every command that was
    /// acknowledged before the server received the query.
    /// </param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QueryFailedException">The state machine failed, or the client was stopped.</exception>
    /// <exception cref="NotPermittedException">The servers do not permit the query.</exception>
    /// <exception cref="CallCanceledException">The token ended the call.</exception>
    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        if (!Enum.IsDefined(consistency)) throw new ArgumentOutOfRangeException(nameof(consistency));

        // Copy the bytes, because the client may resend the query at any time.
        var call = new ClientCall(ClientCallKind.Query, query.ToArray(), PollTimeout, _channel.CompletesInBatches)
        {
            Consistency = consistency, IsLongPoll = true,
        };
        Submit(call, cancellationToken);
        return call.Outcome;
    }

    /// <summary>
    /// Asks every known server for its status. A server that does not answer is reported as unreachable, and makes the call
    /// take its whole timeout.
    /// </summary>
    /// <param name="timeout">How long to wait for the servers' answers. Default 2 s.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="QueryFailedException">The client is stopped.</exception>
    public Task<ClusterStatus> StatusAsync(
        TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AskAsync(new StatusCall(timeout ?? TimeSpan.FromSeconds(2)), cancellationToken);

    internal Task<T> AskAsync<T>(AdminCall<T> call, CancellationToken cancellationToken)
    {
        ThrowIfNotPositive(call.Timeout, "timeout");
        call.CancelWith(cancellationToken);
        if (!call.Outcome.IsCompleted) _channel.Submit(call, call.Timeout);
        return call.Outcome;
    }

    /// <summary>
    /// Makes a server take a snapshot of its state now, and waits until the snapshot is durable; then the
    /// server compacts its log. Safe to repeat: concurrent requests share the snapshot in progress, and if
    /// nothing was applied since the last snapshot, the call returns that snapshot's index.
    /// </summary>
    /// <param name="address">The server's address, <c>host:port</c>, as in <see cref="StatusAsync"/>.</param>
    /// <param name="timeout">How long to wait; a large state takes long to write. Default 1 minute.</param>
    /// <param name="cancellationToken">Ends the call, not the snapshot.</param>
    /// <returns>The last log index in the snapshot.</returns>
    /// <exception cref="SnapshotFailedException">The server took no snapshot, or not in time; the message says why.</exception>
    public Task<LogIndex> TakeSnapshotAsync(
        string address, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(address);
        return AskAsync(new SnapshotCall(address, timeout ?? TimeSpan.FromMinutes(1)), cancellationToken);
    }

    /// <summary>
    /// Saves a consistent copy of the cluster's state in a file. The copy includes every command that was
    /// acknowledged before the call, and perhaps later ones. The server takes and sends a snapshot once a
    /// majority has confirmed which commands were acknowledged, so a backup needs a majority to begin. The
    /// file is written under a temporary name in the same directory, and renamed when it is complete,
    /// verified and durable. If the backup fails, the file is deleted.
    /// </summary>
    /// <param name="address">
    /// The server's address, <c>host:port</c>, as in <see cref="StatusAsync"/>; a follower takes the load off the leader.
    /// </param>
    /// <param name="file">The file's path; its directory has to exist.</param>
    /// <param name="overwrite">Whether to replace an existing file; otherwise an existing file is an error.</param>
    /// <param name="idleTimeout">How long to wait without progress; a large state takes long to write. Default 1 minute.</param>
    /// <param name="cancellationToken">Ends the backup within a second, and leaves no file.</param>
    /// <exception cref="BackupFailedException">No backup was made; the message says why.</exception>
    /// <exception cref="CallCanceledException">The token ended the backup.</exception>
    public Task<BackupTaken> BackupAsync(
        string address, string file, bool overwrite = false, TimeSpan? idleTimeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(address);
        ArgumentException.ThrowIfNullOrEmpty(file);
        var full = Path.GetFullPath(file);
        var tag = RandomNumberGenerator.GetHexString(8, lowercase: true);
        var call = new BackupCall(
            address,
            () => new BackupFile(FileDisk.Beside(full), Path.GetFileName(full), tag, overwrite),
            idleTimeout ?? TimeSpan.FromMinutes(1), cancellationToken);
        ThrowIfNotPositive(call.Timeout, nameof(idleTimeout));
        _channel.Submit(call, BackupTimeoutMax);
        return call.Outcome;
    }

    /// <summary>
    /// Disconnects from the servers and stops the client's actor; the task ends when the actor has stopped. Open calls end
    /// at once, as not applied or unknown; later calls end as not applied. Safe to repeat.
    /// </summary>
    public Task StopAsync() => StopAsync(TimeSpan.Zero);

    /// <summary>
    /// Stops the client like <see cref="StopAsync()"/>, but first waits for the results of open calls. Calls are still
    /// accepted meanwhile.
    /// </summary>
    /// <param name="drainTimeout">How long to wait at most. Calls that are open then end as not applied or unknown.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public Task StopAsync(TimeSpan drainTimeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(drainTimeout, TimeSpan.Zero);
        return _channel.StopAsync(drainTimeout);
    }

    /// <summary>Stops the client like <see cref="StopAsync()"/>.</summary>
    public ValueTask DisposeAsync() => new(StopAsync());

    /// <summary>Stops the client like <see cref="StopAsync()"/>, but does not wait until its actor has stopped.</summary>
    public void Dispose() => _ = StopAsync();

    /// <inheritdoc/>
    public override string ToString() => $"raft client {_channel}";

    /// <inheritdoc cref="EndFailedCalls"/>
    internal void EndCalls(Func<ClientCall, ServerFailure?> failureOf) =>
        _channel.Submit(new EndFailedCalls(failureOf), _timeout);

    /// <summary>Ends when the client's own actor has stopped.</summary>
    internal Task Stopped => Submissions.Closed;

    internal SubmissionQueue Submissions => ((OwnActorChannel)_channel).Submissions;

    internal CallTelemetry? Telemetry { get; private set; }

    /// <summary>
    /// Decides whether a call made outside any trace starts a new trace; null if every such call does.
    /// </summary>
    internal Predicate<ClientCall>? BeginsTrace { get; init; }

    Task<ReadOnlyMemory<byte>> IChecksCommandClass.ExecuteAsync(
        ReadOnlyMemory<byte> command, CommandClass sent, TimeSpan? timeout, CommandOrder? order,
        CancellationToken cancellationToken) => CallAsync(
        new(ClientCallKind.Command, command, timeout ?? _timeout, _channel.CompletesInBatches)
        {
            Class = sent, Order = order,
        },
        cancellationToken);

    TimeSpan IOrderingClient.Timeout => _timeout;

    Task<ReadOnlyMemory<byte>> IOrderingClient.ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan timeout, CommandOrder order) =>
        CallAsync(
            new(ClientCallKind.Command, command, timeout, _channel.CompletesInBatches) { Order = order },
            CancellationToken.None);

    Task<ReadOnlyMemory<byte>> IUrgentClient.ExecuteUrgentlyAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken) =>
        CallAsync(
            new(ClientCallKind.Command, command, timeout ?? _timeout, _channel.CompletesInBatches) { IsUrgent = true },
            cancellationToken);

    /// <summary>
    /// Whether a call can skip the <see cref="ClientCall.Outcome"/> task and return only its decoded reply.
    /// Test probes and telemetry need that task.
    /// </summary>
    internal bool DecodesReplies => _channel.CompletesInBatches && !CallTelemetry.IsEnabled;

    /// <summary>Sends a call for <see cref="DecodingCalls"/>, and returns its decoded reply.</summary>
    internal Task<T> CallAsync<T>(
        ClientCallKind kind, RequestBuffer body, ReadConsistency consistency, ReplyDecoder<T> decode,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var outcome = new DecodedOutcome<T>(decode);
        var call = new ClientCall(kind, body.Bytes, timeout ?? _timeout, completesInBatch: true, outcome)
        {
            Consistency = consistency, IsBodyRented = body.IsRented,
        };
        ThrowIfNotPositive(call.Timeout, nameof(timeout));
        Submit(call, cancellationToken);
        return outcome.Task;
    }

    private Task<ReadOnlyMemory<byte>> CallAsync(ClientCall call, CancellationToken cancellationToken)
    {
        ThrowIfNotPositive(call.Timeout, "timeout");
        Telemetry?.Observe(call, BeginsTrace);
        Submit(call, cancellationToken);
        return call.Outcome;
    }

    private void Submit(ClientCall call, CancellationToken cancellationToken)
    {
        call.CancelWith(cancellationToken, _withdraw);
        if (!call.HasEnded) _channel.Submit(call, call.Timeout);
    }

    private ClientCall NewCall(
        ClientCallKind kind, ReadOnlyMemory<byte> body, TimeSpan? timeout, ReadConsistency consistency) =>
        new(kind, body, timeout ?? _timeout, _channel.CompletesInBatches) { Consistency = consistency };

    private static void ThrowIfNotPositive(TimeSpan timeout, string name) =>
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero, name);
}
