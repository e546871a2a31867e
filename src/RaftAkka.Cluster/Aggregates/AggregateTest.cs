using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Runs an aggregate's handlers in a unit test, without an actor system. It checks each decision as
/// production does, but serializes nothing and keeps no idempotency keys. The exception of a handler or of a
/// check propagates to the test unwrapped, and changes nothing.
/// </summary>
/// <typeparam name="TState">The aggregate's state.</typeparam>
public sealed class AggregateTest<TState>
    where TState : notnull
{
    private readonly Func<Aggregate<TState>> _create;
    private readonly Recipient _self;
    private readonly Dictionary<string, (object Message, DateTimeOffset Due)> _reminders = [];
    private readonly Dictionary<string, EventHeaders> _headersOfReminders = [];
    private readonly Dictionary<object, int> _runsOfUnhandled = [];
    private int _decisions;
    private long? _erasedThrough;

    /// <param name="create">Makes an object of your class for each run, with any fake services.</param>
    /// <param name="id">The id that its handlers get.</param>
    /// <exception cref="InvalidOperationException">The state is mutable.</exception>
    public AggregateTest(Func<Aggregate<TState>> create, string id = "test")
    {
        ArgumentNullException.ThrowIfNull(create);
        var aggregate = create();
        ImmutableState.Require(aggregate.GetType(), typeof(TState), application: []);
        _create = create;
        _self = Recipient.Entity("test", id);
        State = (TState)aggregate.InitialState;
    }

    /// <summary>
    /// The time that handlers get. It starts at 1 January 2030, and does not advance by itself.
    /// </summary>
    public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// The version that the next handler gets. It begins at 0, and each given or stored event raises it.
    /// </summary>
    public long Version { get; set; }

    /// <summary>
    /// The headers of all later commands and delivered messages. A fired reminder keeps the headers that it
    /// was scheduled with, and a query has no headers.
    /// </summary>
    public EventHeaders Headers
    {
        get;
        set => field = value ?? throw new ArgumentNullException(nameof(value));
    } = EventHeaders.Empty;

    /// <summary>The state after all events so far.</summary>
    public TState State { get; private set; }

    /// <summary>Whether the aggregate was erased, and has stored no event since.</summary>
    public bool IsErased => _erasedThrough is not null && Version == 0;

    /// <summary>The events of the last command or message.</summary>
    public IReadOnlyList<object> Events { get; private set; } = [];

    /// <summary>
    /// The messages sent while handling the last command or message, with their recipients' ids.
    /// </summary>
    public IReadOnlyList<(string To, object Message)> Messages { get; private set; } = [];

    /// <summary>The headers of the last decision's events, messages and reminders.</summary>
    public EventHeaders StoredHeaders { get; private set; } = EventHeaders.Empty;

    /// <summary>All pending reminders, by name.</summary>
    public IReadOnlyDictionary<string, (object Message, DateTimeOffset Due)> Reminders => _reminders;

    /// <summary>Applies earlier events.</summary>
    /// <returns>The same test.</returns>
    public AggregateTest<TState> Given(params IEnumerable<object> events)
    {
        List<object> all = [.. events];
        State = After(all);
        Version = VersionAfter(all.Count);
        return this;
    }

    /// <summary>
    /// Erases the state and the reminders. The version is 0 until the next event, which continues the old
    /// numbering.
    /// </summary>
    /// <returns>The same test.</returns>
    public AggregateTest<TState> GivenErase()
    {
        _erasedThrough = Math.Max(Version, _erasedThrough ?? 0);
        (State, Version) = ((TState)_create().InitialState, 0);
        _reminders.Clear();
        return this;
    }

    /// <summary>Runs a command, and applies its decision.</summary>
    /// <exception cref="AggregateCallException">The handler has refused it.</exception>
    public async Task<TAnswer> ExecuteAsync<TAnswer>(ICommand<TAnswer> command) =>
        (TAnswer)(await DecideAsync(InputKind.Command, command).ConfigureAwait(false))!;

    /// <inheritdoc cref="ExecuteAsync{TAnswer}"/>
    public Task ExecuteAsync(ICommand command) => DecideAsync(InputKind.Command, command);

    /// <summary>Runs a query.</summary>
    public async Task<TAnswer> QueryAsync<TAnswer>(IQuery<TAnswer> query)
    {
        var steps = await RunAsync(InputKind.Query, query, EventHeaders.Empty).ConfigureAwait(false);
        return (TAnswer)((AnswerStep)steps[0]).From(State, Version)!;
    }

    /// <summary>
    /// Runs the handler of a message, and applies its decision. If the handler throws, the next delivery of
    /// an equal message has the next <see cref="HandlerContext.Attempt"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The aggregate is erased, and its class parks messages to erased ids.
    /// </exception>
    public Task DeliverAsync(object message) => DecideAsync(InputKind.Message, message);

    /// <summary>Delivers a message whose handler reads <see cref="HandlerContext.SenderId"/>.</summary>
    public Task DeliverAsync(object message, string senderId)
    {
        ArgumentException.ThrowIfNullOrEmpty(senderId);
        return DecideAsync(InputKind.Message, message, sender: senderId);
    }

    /// <summary>
    /// Delivers a pending reminder. If it is not due yet, <see cref="Now"/> advances to its due time.
    /// </summary>
    /// <exception cref="KeyNotFoundException">No reminder with that name is pending.</exception>
    public Task FireReminderAsync(string name)
    {
        if (!_reminders.TryGetValue(name, out var reminder))
            throw new KeyNotFoundException($"No reminder with the name \"{name}\" is pending.");
        if (reminder.Due > Now) Now = reminder.Due;
        return DecideAsync(InputKind.Message, reminder.Message, name);
    }

    private static Recipient RecipientOf(SendStep send)
    {
        if (send is not SendToAggregateStep typed) return ((SendToRecipientStep)send).Recipient;

        AggregateType.RequireValidId(typed.Id);
        var (kind, message) = (InputKind.Message, send.Message.GetType());
        return HandlerSamples.Of(typed.Aggregate)?.All.ContainsKey((kind, message)) is false
            ? throw new ArgumentException(Handlers.DescribeMissing(typed.Aggregate, kind, message))
            : Recipient.Entity("test", typed.Id);
    }

    private long VersionAfter(int events) =>
        events == 0 ? Version : (IsErased ? _erasedThrough!.Value : Version) + events;

    private TState After(IEnumerable<object> events) =>
        (TState)events.Aggregate((object)State, _create().Fold);

    // As in production, a handler that runs again after an exception gets the same idempotency key.
    private ValueTask<List<Step>> RunAsync(
        InputKind kind, object input, EventHeaders headers, string? sender = null)
    {
        ArgumentNullException.ThrowIfNull(input);
        var given = new GivenInput($"{_self.EntityId}-{_decisions + 1}", headers, sender);
        var context = new HandlerContext(_self.EntityId!, Version, Now, given, CancellationToken.None)
        {
            Attempt = kind == InputKind.Message
                ? _runsOfUnhandled[input] = _runsOfUnhandled.GetValueOrDefault(input) + 1
                : 1,
            IsErased = IsErased,
        };
        return _create().Handlers.RunAsync(kind, State, input, context);
    }

    private async Task<object?> DecideAsync(
        InputKind kind, object input, string? fired = null, string? sender = null)
    {
        (Events, Messages, StoredHeaders) = ([], [], EventHeaders.Empty);
        if (IsErased && kind == InputKind.Message && fired is null
            && _create().AfterErase is not ErasedIdMessages.Handle and var choice)
            return choice == ErasedIdMessages.Drop ? null : throw new InvalidOperationException(
                $"Production would park this message. {MessageCommands.ErasedError}");

        var headers = fired is null ? Headers : _headersOfReminders[fired];
        var inherited = HeaderCodec.Encode(headers);
        var steps = await RunAsync(kind, input, headers, sender).ConfigureAwait(false);
        var origin = new DecisionOrigin(_self, _self.EntityId!, _decisions + 1, Now, inherited.Length);
        var plan = new DecisionPlan(steps, origin, RecipientOf);
        var after = plan.Refusal is null ? After(plan.Events) : State;
        var answer = plan.Answer?.From(after, VersionAfter(plan.Events.Count));

        _decisions++;
        _runsOfUnhandled.Remove(input);
        if (plan.Refusal is { } refusal) throw new AggregateCallException(refusal.Code, refusal.Reason);

        (State, Events, StoredHeaders) = (after, plan.Events, HeaderCodec.Decode(plan.Headers ?? inherited));
        Version = VersionAfter(plan.Events.Count);
        if (fired is not null) _reminders.Remove(fired);
        Apply(plan.Changes);
        return answer;
    }

    private void Apply(List<ReminderChange> changes)
    {
        var byKind = changes.ToLookup(change => MessageKeys.IsMessage(change.Key));
        Messages =
            [.. byKind[true].Select(one => (one.Recipient.EntityId ?? one.Recipient.Name, one.Message!))];
        foreach (var change in byKind[false])
        {
            _headersOfReminders[change.Key] = StoredHeaders;
            if (change.Message is null) _reminders.Remove(change.Key);
            else _reminders[change.Key] = (change.Message, change.Due ?? Now + change.Delay);
        }
    }

    private sealed class GivenInput(string key, EventHeaders headers, string? sender) : IHandlerInput
    {
        public string MakeKey() => key;

        public EventHeaders ReadHeaders() => headers;

        public string? FindSender() => sender;
    }
}
