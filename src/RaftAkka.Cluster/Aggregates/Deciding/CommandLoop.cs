namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>Runs the commands and messages of one aggregate, in alternating rounds.</summary>
internal sealed class CommandLoop(
    StateCache cache, EngineServices services, Lock gate, Action onIdle, Action<string, DueSender> notify)
    : RoundLoop(cache, services, gate, onIdle)
{
    private SenderQueue? _senders;
    private Decider? _decider;
    private MessageRound? _messages;
    private bool _isTurnOfMessages;
    private bool _wasAsync;

    /// <summary>
    /// The permit from the <see cref="NoticeBacklog"/>, if a notice activated the aggregate.
    /// </summary>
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

        // After an asynchronous handler, read only one message: the next handler is probably asynchronous
        // too, and needs a round of its own.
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

    // After a round of several messages hangs, run them singly. The messages before the hanging one are then
    // stored, instead of hanging with it again.
    protected override void OnAbandoned(Progress next) => _decider = new Decider(Cache, next, Services)
    {
        SingleRounds = _messages is { IsSingle: false } ? MessageRound.MessagesMax : 0,
    };
}
