namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>What this instance knows about a shard's home, which is the instance that runs it.</summary>
internal enum HomeState
{
    /// <summary>No request waits for the home, or none has waited for long.</summary>
    Answering,

    /// <summary>The home has not answered a probe yet. Requests still go to it.</summary>
    Suspected,

    /// <summary>The probe has timed out. The home may only be paused, and resume its handlers.</summary>
    Silent,

    /// <summary>The connection to the home has closed.</summary>
    Closed,

    /// <summary>
    /// The home is working, but Akka's coordinator does not tell this instance where it is.
    /// </summary>
    Untold,
}

/// <summary>
/// The failure detector for the home of one shard. It counts ticks, and reads no clock: a pause or an
/// overload of this instance also delays the ticks, and so cannot make a home look silent.
/// </summary>
/// <remarks>
/// Without answers, the state goes from Answering to Suspected, and then to Silent. Meanwhile a search for
/// the home runs, which can change the state to Closed or Untold, and back. Any answer resets it to
/// Answering. Only one thread ticks, and only a tick changes the state. The methods that begin with <c>On</c>
/// are thread-safe.
/// </remarks>
internal sealed class HomeWatch(int shard, IShardNetwork network)
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    // Most calls have their reply by then, so a healthy shard gets few probes.
    private const int TicksBeforeProbe = 3;

    // A probe's timeout is twice the last probe's round trip, within these limits. So a slow home counts as
    // silent only once, unless it exceeds the upper limit. That limit leaves a query time to try its replica
    // first.
    private const int TimeoutTicksMin = 5;
    private const int TimeoutTicksMax = 18;

    private const int ProbeInterval = 5;

    // Without a home, each probe waits in the region's buffer. Another is only needed if Akka drops that one.
    private const int BufferedProbeInterval = 100;

    // How long a shard move may take. An instance gives its handlers 8 s to end before their shard moves.
    private const int MoveTicks = 180;

    // Between its two homes, a moving shard runs nowhere. If the gap lasts longer than this, the move counts
    // as interrupted.
    private const int GapTicks = 24;

    // Any thread may set these flags. The next tick clears the first two, and the next probe clears the
    // third.
    private bool _hasReply;
    private bool _hasProbeAnswer;
    private volatile bool _needsProbe;

    // Whether the home has ever answered. Until then the shard may not exist, and a probe would create it.
    private bool _hasEverAnswered;

    // The ticks spent waiting without any answer. The value is at most TicksBeforeProbe if and only if the
    // state is Answering.
    private int _quietTicks;

    // The ticks since the oldest unanswered probe; null without one. A reply to a call does not reset it.
    private int? _probeAge;

    // The probe timeout. Only a probe's answer changes it, so it is constant outside Answering.
    private int _timeoutTicks = TimeoutTicksMin;

    // The home's instance in Closed, its shard's actor in Untold, and null in every other state.
    private string? _address;

    // The running search, and whether the last search found that Akka routes the shard to an instance. In
    // Answering, they are null and false.
    private Task<ShardHome?>? _search;
    private bool _isPlaced;

    // The value of _quietTicks when a search last found a draining home, and whether the last search found no
    // home. In Answering, they are 0 and false.
    private int _lastDraining;
    private bool _hasNoHome;

    // Whether the last probe was sent while the shard was not placed. It is false in Answering.
    private bool _isProbeBuffered;

    public HomeState State { get; private set; }

    /// <summary>Whether Akka's region does not reach the home, for any reason.</summary>
    public bool IsUnreachable => State is HomeState.Silent or HomeState.Closed or HomeState.Untold;

    /// <summary>The shard's own actor while the state is Untold; otherwise null.</summary>
    public string? Detour => State == HomeState.Untold ? _address : null;

    /// <summary>Whether Akka may be moving the shard, while its old home still runs handlers.</summary>
    public bool MayBeMoving => !_isPlaced && State != HomeState.Closed && _quietTicks < MoveTicks
        && !(_hasNoHome && _quietTicks - _lastDraining >= GapTicks);

    /// <summary>Whether a tick without calls would do nothing.</summary>
    public bool IsIdle => _quietTicks == 0 && !_needsProbe && _probeAge is null;

    public TimeSpan ProbeTimeout => _timeoutTicks * TickInterval;

    private bool HasTimedOut => _quietTicks >= TicksBeforeProbe + _timeoutTicks;

    public void OnReply() => Volatile.Write(ref _hasReply, true);

    public void OnProbeAnswered() => Volatile.Write(ref _hasProbeAnswer, true);

    /// <summary>
    /// Requests a probe, because a notice gets no reply that would show that the home is alive.
    /// </summary>
    public void OnNotice() => _needsProbe = true;

    /// <summary>Asks for a probe although no call waits, unless the home has never answered.</summary>
    public void Doubt()
    {
        if (_hasEverAnswered) _needsProbe = true;
    }

    /// <param name="hasCalls">Whether a call waits for the home.</param>
    public void Tick(bool hasCalls)
    {
        _probeAge++;
        if (TakeAnswers() || !(hasCalls || _needsProbe || _probeAge is not null))
        {
            BecomeAnswering();
            return;
        }

        if (_search is { IsCompletedSuccessfully: true }) TakeSearchResult(_search.Result);
        if (_search is { IsCompleted: true }) _search = null;

        var sinceFirstProbe = ++_quietTicks - TicksBeforeProbe;
        if (sinceFirstProbe < 0) return;
        if (State == HomeState.Answering && sinceFirstProbe > 0) BecomeSuspected();
        if (State == HomeState.Suspected && HasTimedOut) BecomeSilent();

        var interval = !_isPlaced && _isProbeBuffered ? BufferedProbeInterval : ProbeInterval;
        if (sinceFirstProbe % interval == 0) Probe();
        if (sinceFirstProbe % ProbeInterval == 1) _search ??= network.FindHomeAsync(shard);
    }

    private void BecomeAnswering()
    {
        // A late answer measures the outage, not the round trip. A new probe corrects the timeout.
        if (State is HomeState.Closed or HomeState.Untold || HasTimedOut) Probe();
        (State, _address) = (HomeState.Answering, null);
        (_quietTicks, _search, _isPlaced, _isProbeBuffered) = (0, null, false, false);
        (_lastDraining, _hasNoHome) = (0, false);
    }

    private void BecomeSuspected() => (State, _address) = (HomeState.Suspected, null);

    private void BecomeSilent() => State = HomeState.Silent;

    private void BecomeClosed(string instance) => (State, _address) = (HomeState.Closed, instance);

    private void BecomeUntold(string actor) => (State, _address) = (HomeState.Untold, actor);

    // Returns whether the home has answered a call or a probe since the last tick.
    private bool TakeAnswers()
    {
        var hasProbeAnswer = Interlocked.Exchange(ref _hasProbeAnswer, false);
        if (hasProbeAnswer && _probeAge is { } age)
        {
            _timeoutTicks = Math.Clamp(2 * age, TimeoutTicksMin, TimeoutTicksMax);
            _probeAge = null;
        }

        var hasAnswer = Interlocked.Exchange(ref _hasReply, false) || hasProbeAnswer;
        _hasEverAnswered |= hasAnswer;
        return hasAnswer;
    }

    // After a crash, Akka knows no home for a while, so a search that finds nothing keeps the state.
    private void TakeSearchResult(ShardHome? home)
    {
        _isPlaced = home is ConnectedHome or ClosedHome;
        _hasNoHome = home is NoHome;
        if (home is DrainingHome) _lastDraining = _quietTicks;
        switch (home)
        {
            case ClosedHome closed:
                BecomeClosed(closed.Instance);
                break;
            case UntoldHome untold:
                BecomeUntold(untold.Shard);
                break;
            case ConnectedHome or DrainingHome or NoHome when State == HomeState.Untold:
                BecomeSuspected();
                break;

            // A new process at the closed address opens a connection, but does not have the shard.
            case ConnectedHome connected when State == HomeState.Closed && connected.Instance != _address:
                BecomeSuspected();
                break;
        }
    }

    private void Probe()
    {
        _needsProbe = false;
        _probeAge ??= 0;
        _isProbeBuffered = State != HomeState.Answering && !_isPlaced;
        network.Probe(shard);
    }
}
