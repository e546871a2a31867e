using Akka.Actor;
using Akka.Event;
using Grpc.Core;
using RaftAkka.Client;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Hosts;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue;
using RaftAkka.Memory;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Tls;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// The state that all calls share. They reach the cluster through one client, whose session applies each
/// write only once, even if leader changes make the client resend it.
/// </summary>
internal sealed class Backend : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    private readonly MemoryPlan _plan;
    private readonly Func<bool> _guardsNativePort;
    private readonly CancellationTokenSource _stopping = new();
    private readonly RateLimit _failures =
        new(1, TimeSpan.FromSeconds(1), () => TimeSpan.FromMilliseconds(Environment.TickCount64));

    public Backend(ActorSystem system, RaftNodeSettings server, EtcdOptions options, ILoggingAdapter log)
    {
        var settings = new RaftClientSettings
        {
            Cluster = server.Cluster,
            Group = server.Group,
            Seeds = server.Seeds,
            ServerSystem = system.Name,
            Timeout = options.Timeout,
            WaitsForBusyLinks = true,
            IsCalledOnPool = true,
        };
        (Options, Log, Stopping) = (options, log, _stopping.Token);
        Member = new LocalMember(system, server, options.Timeout);
        Client = RaftClient.Start(system, settings, ClientName(server));
        var group = RaftHost.Of(system).Groups[server.Group.Value];
        Records = new EndpointRecords(Client, group);
        Auth = new Authenticator(Records, options, group, log);
        var tls = TlsSettings.From(system.Settings.Config);
        _guardsNativePort = () => group.Guard is KeyValueMachine
            || tls is not null && (tls.HasSecret || (group.Access ?? tls.Access).HasPolicy);
        (Alarms, Urls) = (new Alarms(Records, group, Member), new ClientUrls(this));
        Jump = new RevisionJump(this, group);
        Leases = new ConnectionLeases(options.LockRenewalInterval, Stopping);
        (System, Server, MemberMetrics) = (system, server, new MemberMetrics(system, server, Member));
        _plan = RaftHost.Of(system).Memory;
        var (calls, renewals) = options.SharesOf(_plan.Heap);
        _plan.Claim(this, calls, renewals);
        Memory = new MemoryBudget(() => calls.Bytes);
        Streams = new MemoryBudget(() => calls.Bytes * 3 / 4, Memory);

        // Limit open streams to half, because they stay open while the store grows, and their events must
        // still fit.
        OpenStreams = new MemoryBudget(() => Math.Min(Streams.Max, calls.Planned) / 2, Streams);
        Renewals = new MemoryBudget(() => renewals.Planned);
        Guests = new MemoryBudget(() => renewals.Planned / 4);
        GuestStreams = new MemoryBudget(() => Guests.Max / 2, Guests);
        var pages = calls.Planned / (EndpointCall.Copies * KeyValueLimits.PageBytesMax);
        AnswerSlots = new SemaphoreSlim(int.CreateSaturating(Math.Max(1, pages)));
        Opened = OpenAsync();
        Reads = new SerializableReads(this, Member);
        Feed = new ChangeFeed(query => Records.PollAsync(query, Opened, Stopping), Member.Floor);
    }

    /// <summary>
    /// Whether clients of the native port cannot bypass passwords. If an application wraps the store in its
    /// own state machine, the servers cannot see that passwords are on, or which commands change users.
    /// </summary>
    public bool GuardsNativePort => _guardsNativePort();

    public EtcdOptions Options { get; }

    public ILoggingAdapter Log { get; }

    public LocalMember Member { get; }

    /// <summary>
    /// The endpoint's client. It has all rights, so a caller's requests must go through their
    /// <see cref="EndpointCall"/>.
    /// </summary>
    public RaftClient Client { get; }

    public EndpointRecords Records { get; }

    public Authenticator Auth { get; }

    public Alarms Alarms { get; }

    public ClientUrls Urls { get; }

    public RevisionJump Jump { get; }

    public ConnectionLeases Leases { get; }

    public CallMetrics CallMetrics { get; } = new();

    public MemberMetrics MemberMetrics { get; }

    public ActorSystem System { get; }

    public RaftNodeSettings Server { get; }

    public SerializableReads Reads { get; }

    public ChangeFeed Feed { get; }

    /// <summary>
    /// Limits concurrent writes that also read, to as many as there is memory for their results.
    /// </summary>
    public SemaphoreSlim AnswerSlots { get; }

    public MemoryBudget Memory { get; }

    /// <summary>
    /// The part of <c>Memory</c> for streaming calls, limited so that other calls always have room.
    /// </summary>
    public MemoryBudget Streams { get; }

    /// <summary>
    /// The part of <c>Streams</c> for open streams and watchers. The rest is for their events.
    /// </summary>
    public MemoryBudget OpenStreams { get; }

    /// <summary>
    /// A separate budget for lease renewal streams, so that other load cannot make leases expire.
    /// </summary>
    public MemoryBudget Renewals { get; }

    /// <summary>
    /// A separate budget for callers without a role, so that they take no memory from other callers.
    /// </summary>
    public MemoryBudget Guests { get; }

    /// <summary>The part of <c>Guests</c> for streams.</summary>
    public MemoryBudget GuestStreams { get; }

    /// <summary>
    /// The name of the client's actor. By this name, servers know that the endpoint has checked its callers.
    /// </summary>
    public static string ClientName(RaftNodeSettings server) => $"{server.Group}-etcd";

    /// <summary>Completes when the store has etcd's first revision, and the users are known.</summary>
    public Task Opened { get; }

    /// <summary>Completes when the endpoint's warm-up calls have ended, if it makes any.</summary>
    public Task WarmedUp { get; set; } = Task.CompletedTask;

    public CancellationToken Stopping { get; }

    /// <summary>
    /// Call before a caller's request goes to the leader. Until the first record exists, requests carry no
    /// <c>Guard</c>, so this asks the leader whether there are still no users.
    /// </summary>
    public async ValueTask PrepareAsync(TimeSpan timeout, CancellationToken stop)
    {
        await Opened.WaitAsync(timeout, stop);
        if (Records.Current.Version == 0) await Records.RefreshAsync(stop, timeout);
    }

    /// <summary>Gets the leader's records. It waits for an election, but not for a lost quorum.</summary>
    public async Task CatchUpAsync(CancellationToken stop)
    {
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(stop, Member.Leaderless);
        try
        {
            if (!wait.IsCancellationRequested) await Records.RefreshAsync(wait.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The known records stay in effect.
        }

        Auth.Update();
    }

    /// <summary>Ends streams, and calls that wait for a lock.</summary>
    public Task BeginStopAsync() => _stopping.CancelAsync();

    /// <summary>Logs an exception that only a bug or another state machine can cause.</summary>
    public RpcException Unexpected(string method, Exception failure)
    {
        if (_failures.TryTake(null, out _))
            Log.Error(
                LogId.EtcdCallFailed, failure, "etcd endpoint: {0} failed: {1}", method, failure.Message);
        return EtcdErrors.Of(
            StatusCode.Internal, $"raftakka: {method} failed, and a write may be applied: {failure.Message}");
    }

    public async ValueTask DisposeAsync()
    {
        _plan.Release(this);
        await BeginStopAsync().ConfigureAwait(false);
        await Client.StopAsync().ConfigureAwait(false);
        Auth.Dispose();
        MemberMetrics.Dispose();
        Member.Dispose();
    }

    private async Task OpenAsync()
    {
        for (var logged = false; ; await Task.Delay(RetryDelay, Stopping).ConfigureAwait(false))
        {
            try
            {
                var status = await Client.StatusAsync(StatusTimeout, Stopping).ConfigureAwait(false);
                if (!status.HasQuorum) continue;

                Member.Floor.Raise(await new EtcdStore(Client).OpenAsync(Stopping).ConfigureAwait(false));

                // This also reads the records, and changes them only after an import.
                await Records.ChangeAsync(
                        AccountChanges.RecordName, AccountChanges.ReplaceDerivedSecrets, Stopping)
                    .ConfigureAwait(false);
                return;
            }
            catch (Exception failure) when (!Stopping.IsCancellationRequested)
            {
                if (!logged)
                    Log.Warning(
                        LogId.EtcdWaiting, "etcd endpoint: calls wait for the store. {0}", failure.Message);
                logged = true;
            }
        }
    }
}
