using RaftAkka.Cluster.Aggregates.Calling;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>
/// Finds out whether the home of one shard is silent. It counts ticks, and reads no clock: a pause or an
/// overload of this instance also holds up the ticks, and proves nothing about the home.
/// </summary>
/// <remarks>Only one thread ticks. The members that begin with <c>On</c> are thread-safe.</remarks>
internal sealed class HomeWatch(int shard, IShardNetwork network) : ICallRoute
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    // Most calls have their reply by then, so a healthy shard gets few probes.
    private const int TicksBeforeProbe = 3;

    // A probe gets twice the time of the last answer, within these limits. So a slow link or an overloaded
    // home is passed over once, and then only if it needs more than the upper limit. That limit leaves a
    // query the time to wait for its own replica first.
    private const int PatienceMin = 5;
    private const int PatienceMax = 18;

    private const int ProbeInterval = 5;

    // Without a home, each probe waits in the region's buffer. Another is only needed if Akka drops that one.
    private const int BufferedProbeInterval = 100;

    // An instance gives its handlers 8 s to end before their shard moves.
    private const int MoveTicks = 180;

    private volatile bool _hasNotice;
    private bool _hasReply;
    private bool _hasProbeAnswer;
    private int _quietTicks;
    private int _patience = PatienceMin;
    private int? _probeAge;
    private bool _isProbeBuffered;
    private bool _hasHome;
    private bool _wasUsed;
    private bool _isDoubted;
    private Task<ShardHome?>? _search;

    // After a crash, a home is missing for a while before Akka has another. This outlasts that time.
    private ShardHome? _lastFound;

    /// <summary>Whether it has nothing to find out.</summary>
    public bool IsIdle => _quietTicks == 0 && !NeedsProbe && _probeAge is null;

    /// <summary>Whether a probe has had no answer so far.</summary>
    public bool IsSuspected => _quietTicks > TicksBeforeProbe;

    public bool IsSilent => IsClosed || Detour is not null || _quietTicks >= TicksBeforeProbe + _patience;

    /// <summary>Whether the connection to the home has closed. A home that is only missing may run.</summary>
    public bool IsClosed => _lastFound is ClosedHome;

    /// <summary>The way to a home that runs, and that Akka does not find; otherwise null.</summary>
    public string? Detour => (_lastFound as UntoldHome)?.Region;

    /// <summary>Whether Akka may be moving the shard, while its old home still runs handlers.</summary>
    public bool MayBeMoving => !_hasHome && !IsClosed && _quietTicks < MoveTicks;

    /// <summary>How long it waits for the answer to a probe.</summary>
    public TimeSpan Patience => _patience * TickInterval;

    public string? Problem { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    private bool NeedsProbe => _hasNotice || _isDoubted;

    public void OnReply() => Volatile.Write(ref _hasReply, true);

    public void OnProbeAnswered() => Volatile.Write(ref _hasProbeAnswer, true);

    /// <summary>A notice has no reply, so only a probe shows that its home is there.</summary>
    public void OnNotice() => _hasNotice = true;

    /// <summary>Has the home probed, unless the shard is unused, which a probe would place.</summary>
    public void Doubt() => _isDoubted = _wasUsed;

    /// <param name="hasCalls">Whether a call waits for the home.</param>
    public void Tick(bool hasCalls)
    {
        var hasProbeAnswer = Interlocked.Exchange(ref _hasProbeAnswer, false);
        _probeAge++;
        if (hasProbeAnswer && _probeAge is { } age)
        {
            _patience = Math.Clamp(2 * age, PatienceMin, PatienceMax);
            _probeAge = null;
        }

        var hasAnswer = Interlocked.Exchange(ref _hasReply, false) || hasProbeAnswer;
        _wasUsed |= hasAnswer;
        if (hasAnswer || !(hasCalls || NeedsProbe || _probeAge is not null))
        {
            EndSuspicion();
            return;
        }

        if (_search is { IsCompletedSuccessfully: true }) TakeHome(_search.Result);
        if (_search is { IsCompleted: true }) _search = null;
        var sinceFirstProbe = ++_quietTicks - TicksBeforeProbe;
        if (sinceFirstProbe < 0) return;

        var interval = !_hasHome && _isProbeBuffered ? BufferedProbeInterval : ProbeInterval;
        if (sinceFirstProbe % interval == 0) Probe();
        if (sinceFirstProbe % ProbeInterval == 1) _search ??= network.FindHomeAsync(shard);
    }

    private void EndSuspicion()
    {
        // After a pause, the next answer comes at once, and shows that this one was no measure.
        if (IsSilent) Probe();
        _quietTicks = 0;
        _hasHome = false;
        _isProbeBuffered = false;
        _search = null;
        _lastFound = null;
    }

    private void Probe()
    {
        (_hasNotice, _isDoubted) = (false, false);
        _probeAge ??= 0;
        _isProbeBuffered = IsSuspected && !_hasHome;
        network.Probe(shard);
    }

    private void TakeHome(ShardHome? home)
    {
        _hasHome = home is ConnectedHome or ClosedHome;

        // A new process at the same address opens a connection, but the shard's old home stays gone.
        var isReopened = (home, _lastFound) is (ConnectedHome open, ClosedHome closed)
            && open.Instance == closed.Instance;
        if (home is not null && !isReopened) _lastFound = home;
    }
}
