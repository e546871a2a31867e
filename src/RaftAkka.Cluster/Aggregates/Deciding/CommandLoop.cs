namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>Decides the commands and messages of one aggregate. The two take turns.</summary>
internal sealed class CommandLoop(
    StateCache cache, EngineServices services, Lock gate, Action onIdle, Action<string, DueSender> notify)
    : RoundLoop(cache, services, gate, onIdle)
{
    private SenderQueue? _senders;
    private Decider? _decider;
    private MessageRound? _messages;
    private bool _isTurnOfMessages;
    private bool _wasAsync;

    /// <summary>From the <see cref="NoticeBacklog"/>, if a notice has woken the aggregate.</summary>
    public IDisposable? Permit { get; set; }

    protected override bool HasWork => base.HasWork || _senders is { IsEmpty: false };

    public void Add(DueSender sender)
    {
        (_senders ??= new SenderQueue()).Add(sender);
        StartIfIdle();
    }

    /// <summary>Whether the messages of a sender wait for a round, or are in the open one.</summary>
    public bool HasSender(string prefix) => _senders?.Has(prefix) == true || _messages?.Has(prefix) == true;

    protected override Func<ValueTask<RoundOutcomes>>? TakeRound(Progress progress)
    {
        var decider = _decider ??= new Decider(Cache, progress, Services);
        _isTurnOfMessages = _senders is { IsEmpty: false } && (!_isTurnOfMessages || Requests.IsEmpty);
        if (!_isTurnOfMessages)
            return Requests.Take(decider.RoundMax) is [_, ..] works ? () => decider.RunAsync(works) : null;

        // After an asynchronous handler, the next probably is one, too. More messages would be read in vain.
        var countMax = _wasAsync ? 1 : Math.Min(decider.RoundMax, MessageRound.MessagesMax);
        var senders = _senders!.Take(Math.Min(countMax, MessageRound.SendersMax));
        var round = _messages = new MessageRound(Cache, senders, Services, notify);
        return () => round.RunAsync(decider, countMax, Permit);
    }

    protected override void SettleMessages(RoundOutcomes outcomes)
    {
        if (_messages is null) return;

        _messages.Settle(_senders!, outcomes);
        (_wasAsync, _messages) = (_messages.IsSingle, null);
    }

    protected override void OnStopped() => _messages?.Stop();

    // The messages before a hanging one must be stored without it, or the same round would hang again.
    protected override void OnAbandoned(Progress next) => _decider = new Decider(Cache, next, Services)
    {
        SingleRounds = _messages is { IsSingle: false } ? MessageRound.MessagesMax : 0,
    };
}
