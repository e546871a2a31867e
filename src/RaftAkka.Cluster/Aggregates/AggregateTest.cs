using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Runs an aggregate's handlers in a unit test, without an actor system. It serializes nothing and keeps no
/// idempotency keys. A handler's exception reaches the test as it is, and changes nothing.
/// </summary>
/// <typeparam name="TState">The aggregate's state.</typeparam>
public sealed class AggregateTest<TState>
    where TState : notnull
{
    private readonly Func<Aggregate<TState>> _create;
    private readonly Recipient _self;
    private readonly Dictionary<string, (object Message, DateTimeOffset Due)> _reminders = [];
    private readonly Dictionary<object, int> _runsOfUnhandled = [];
    private int _decisions;

    /// <param name="create">Makes an object of your class for each run, with any fake services.</param>
    /// <param name="id">The id that its handlers get.</param>
    /// <exception cref="InvalidOperationException">The state is mutable.</exception>
    public AggregateTest(Func<Aggregate<TState>> create, string id = "test")
    {
        ArgumentNullException.ThrowIfNull(create);
        var aggregate = create();
        ImmutableState.Require(aggregate);
        _create = create;
        _self = Recipient.Entity("test", id);
        State = (TState)aggregate.InitialState;
    }

    /// <summary>The time that handlers get. It begins at 1 January 2030, and only you move it.</summary>
    public DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The state after all events so far.</summary>
    public TState State { get; private set; }

    /// <summary>The events of the last command or message.</summary>
    public IReadOnlyList<object> Events { get; private set; } = [];

    /// <summary>What the last command or message has sent, each with the id of its recipient.</summary>
    public IReadOnlyList<(string To, object Message)> Messages { get; private set; } = [];

    /// <summary>All pending reminders, by name.</summary>
    public IReadOnlyDictionary<string, (object Message, DateTimeOffset Due)> Reminders => _reminders;

    /// <summary>Applies earlier events.</summary>
    /// <returns>The same test.</returns>
    public AggregateTest<TState> Given(params IEnumerable<object> events)
    {
        State = After(events);
        return this;
    }

    /// <summary>Runs a command, and applies its decision.</summary>
    /// <exception cref="AggregateCallException">The handler has refused it.</exception>
    public async Task<TAnswer> ExecuteAsync<TAnswer>(ICommand<TAnswer> command) =>
        (TAnswer)(await DecideAsync(InputKind.Command, command).ConfigureAwait(false))!;

    /// <inheritdoc cref="ExecuteAsync{TAnswer}"/>
    public Task ExecuteAsync(ICommand command) => DecideAsync(InputKind.Command, command);

    /// <summary>Runs a query.</summary>
    public async Task<TAnswer> QueryAsync<TAnswer>(IQuery<TAnswer> query) =>
        (TAnswer)((AnswerStep)(await RunAsync(InputKind.Query, query).ConfigureAwait(false))[0]).From(State)!;

    /// <summary>
    /// Runs the handler of a message, and applies its decision. If the handler throws, the next delivery of
    /// an equal message has the next <see cref="HandlerContext.Attempt"/>.
    /// </summary>
    public Task DeliverAsync(object message) => DecideAsync(InputKind.Message, message);

    /// <summary>Delivers a pending reminder. If it is not due yet, <see cref="Now"/> moves there.</summary>
    /// <exception cref="KeyNotFoundException">No reminder with that name is pending.</exception>
    public Task FireReminderAsync(string name)
    {
        if (!_reminders.TryGetValue(name, out var reminder))
            throw new KeyNotFoundException($"No reminder with the name \"{name}\" is pending.");
        if (reminder.Due > Now) Now = reminder.Due;
        return DecideAsync(InputKind.Message, reminder.Message, name);
    }

    private static string IdOf(SendStep send) => send is SendToRecipientStep { Recipient: var other }
        ? other.EntityId ?? other.Name
        : ((SendToAggregateStep)send).Id;

    private TState After(IEnumerable<object> events) =>
        (TState)events.Aggregate((object)State, _create().Fold);

    // As in production, a run after an exception gets the same key again.
    private ValueTask<List<Step>> RunAsync(InputKind kind, object input)
    {
        ArgumentNullException.ThrowIfNull(input);
        var key = $"{_self.EntityId}-{_decisions + 1}";
        var context = new HandlerContext(_self.EntityId!, Now, () => key, CancellationToken.None)
        {
            Attempt = kind == InputKind.Message
                ? _runsOfUnhandled[input] = _runsOfUnhandled.GetValueOrDefault(input) + 1
                : 1,
        };
        return _create().Handlers.RunAsync(kind, State, input, context);
    }

    private async Task<object?> DecideAsync(InputKind kind, object input, string? fired = null)
    {
        (Events, Messages) = ([], []);
        var steps = await RunAsync(kind, input).ConfigureAwait(false);
        _decisions++;
        _runsOfUnhandled.Remove(input);
        if (steps is [RefuseStep refusal])
            throw new AggregateCallException(refusal.Code, refusal.Reason);

        var events = steps.OfType<StoreStep>().SelectMany(store => store.Events).ToList();
        var after = After(events);
        var answer = steps is [.., AnswerStep last] ? last.From(after) : null;
        var changes = steps.OfType<ReminderStep>().Select(step => step.For(_self)).ToList();

        (State, Events) = (after, events);
        Messages = [.. steps.OfType<SendStep>().Select(send => (IdOf(send), send.Message))];
        if (fired is not null) _reminders.Remove(fired);
        foreach (var change in changes)
        {
            if (change.Message is null) _reminders.Remove(change.Key);
            else _reminders[change.Key] = (change.Message, change.Due ?? Now + change.Delay);
        }

        return answer;
    }
}
