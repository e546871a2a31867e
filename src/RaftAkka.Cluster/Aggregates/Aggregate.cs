using System.Collections;
using System.Diagnostics.Contracts;
using System.Runtime.CompilerServices;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Headers;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>Any aggregate. Derive yours from <see cref="Aggregate{TState}"/>.</summary>
public abstract class Aggregate
{
    private protected Aggregate(object initialState)
    {
        ArgumentNullException.ThrowIfNull(initialState);
        InitialState = initialState;
        Handlers = new Handlers(GetType());
    }

    internal object InitialState { get; }

    internal Handlers Handlers { get; }

    internal int Version => StateVersion;

    internal ErasedIdMessages AfterErase => MessagesAfterErase;

    internal abstract Type StateType { get; }

    /// <summary>
    /// Increment this if a configuration change alters how <c>Apply</c> or an upcaster treats old events.
    /// Code changes trigger a replay automatically. Default 1.
    /// </summary>
    protected virtual int StateVersion => 1;

    /// <summary>
    /// What happens to a message or a reminder that arrives for an erased id, until that id stores an event
    /// again. Default: it is parked. The value must be the same for all objects of the class.
    /// </summary>
    protected virtual ErasedIdMessages MessagesAfterErase => ErasedIdMessages.Park;

    internal abstract object Fold(object state, object stored);
}

/// <summary>
/// An event-sourced aggregate. Its constructor adds handlers, and each handler returns a decision, which the
/// journal stores as one transaction. Each run of a handler gets a new object of the class, with services
/// from a new scope, so only the state is kept between runs.
/// </summary>
/// <typeparam name="TState">An immutable type: no setters, arrays or mutable collections.</typeparam>
public abstract class Aggregate<TState> : Aggregate
    where TState : notnull
{
    /// <param name="initialState">The state of an id without events.</param>
    protected Aggregate(TState initialState)
        : base(initialState)
    {
    }

    internal override Type StateType => typeof(TState);

    /// <summary>
    /// The decision to change nothing. Also use it as the start of a chain that you build in a loop.
    /// </summary>
    protected Changes NoChanges => new(Handlers, last: null);

    internal override object Fold(object state, object stored)
    {
        Handlers.Close();
        using var culture = InvariantScope.Enter();
        return Apply((TState)state, stored) ?? throw new InvalidOperationException(
            $"Apply has returned null for a {stored.GetType().Display()}. Return the next state.");
    }

    /// <summary>Returns the state after an event. It must depend on nothing but its arguments.</summary>
    /// <remarks>It runs in the invariant culture.</remarks>
    /// <seealso cref="AllowNonDeterministicAttribute"/>
    protected abstract TState Apply(TState state, object stored);

    /// <summary>Adds the handler of a command. It must have no side effects.</summary>
    protected void Handle<TCommand, TAnswer>(Func<TState, TCommand, Decision<TAnswer>> handler)
        where TCommand : ICommand<TAnswer> =>
        Add<TCommand>(InputKind.Command, (state, command, _) => handler(state, command).Last);

    /// <summary>Adds the handler of a command, which also gets the id and the time.</summary>
    protected void Handle<TCommand, TAnswer>(
        Func<TState, TCommand, HandlerContext, Decision<TAnswer>> handler)
        where TCommand : ICommand<TAnswer> =>
        Add<TCommand>(InputKind.Command, (state, command, context) => handler(state, command, context).Last);

    /// <summary>
    /// Adds an asynchronous command handler, which may call services. It runs at least once.
    /// </summary>
    protected void HandleAsync<TCommand, TAnswer>(
        Func<TState, TCommand, HandlerContext, Task<Decision<TAnswer>>> handler)
        where TCommand : ICommand<TAnswer> =>
        AddAwaiting(InputKind.Command, handler, static decided => decided.Last);

    /// <summary>Adds the handler of a command without an answer. It must have no side effects.</summary>
    protected void Handle<TCommand>(Func<TState, TCommand, Decision> handler)
        where TCommand : ICommand =>
        Add<TCommand>(InputKind.Command, (state, command, _) => handler(state, command).Last);

    /// <summary>
    /// Adds the handler of a command without an answer, which also gets the id and the time.
    /// </summary>
    protected void Handle<TCommand>(Func<TState, TCommand, HandlerContext, Decision> handler)
        where TCommand : ICommand =>
        Add<TCommand>(InputKind.Command, (state, command, context) => handler(state, command, context).Last);

    /// <summary>
    /// Adds an asynchronous handler for a command without an answer. It may call services, and runs at least
    /// once.
    /// </summary>
    protected void HandleAsync<TCommand>(Func<TState, TCommand, HandlerContext, Task<Decision>> handler)
        where TCommand : ICommand =>
        AddAwaiting(InputKind.Command, handler, static decided => decided.Last);

    /// <summary>Adds the handler of a message or a reminder. It must have no side effects.</summary>
    protected void HandleMessage<TMessage>(Func<TState, TMessage, Changes> handler)
        where TMessage : notnull =>
        Add<TMessage>(InputKind.Message, (state, message, _) => handler(state, message).Last);

    /// <summary>Adds the handler of a message or a reminder, which also gets the id and the time.</summary>
    protected void HandleMessage<TMessage>(Func<TState, TMessage, HandlerContext, Changes> handler)
        where TMessage : notnull =>
        Add<TMessage>(InputKind.Message, (state, message, context) => handler(state, message, context).Last);

    /// <summary>
    /// Adds an asynchronous handler for a message or a reminder. It may call services, and runs at least
    /// once.
    /// </summary>
    protected void HandleMessageAsync<TMessage>(Func<TState, TMessage, HandlerContext, Task<Changes>> handler)
        where TMessage : notnull =>
        AddAwaiting(InputKind.Message, handler, static decided => decided.Last);

    /// <summary>Adds the handler of a query, which gets the state after all stored events.</summary>
    protected void HandleQuery<TQuery, TAnswer>(Func<TState, TQuery, TAnswer> handler)
        where TQuery : IQuery<TAnswer> =>
        Add<TQuery>(InputKind.Query, (state, query, _) => Answer(handler(state, query)).Last);

    /// <summary>Adds the handler of a query, which also gets the id and the time.</summary>
    protected void HandleQuery<TQuery, TAnswer>(Func<TState, TQuery, HandlerContext, TAnswer> handler)
        where TQuery : IQuery<TAnswer> =>
        Add<TQuery>(InputKind.Query, (state, query, context) => Answer(handler(state, query, context)).Last);

    /// <summary>
    /// Stores events in order. <see cref="Apply"/> gets them after a serialization round trip.
    /// </summary>
    [Pure]
    protected Changes Store(params IEnumerable<object> events) => NoChanges.Store(events);

    /// <summary>
    /// Sends a message to an aggregate. One sender's messages take effect once each, in order.
    /// </summary>
    [Pure]
    protected Changes Send<TAggregate>(string id, object message)
        where TAggregate : Aggregate => NoChanges.Send<TAggregate>(id, message);

    /// <summary>Sends a message to an actor that receives reminders.</summary>
    [Pure]
    protected Changes Send(Recipient recipient, object message) => NoChanges.Send(recipient, message);

    /// <summary>
    /// Sends this aggregate a message after a delay, and replaces any reminder with the same name. A negative
    /// delay means now, but <see cref="Timeout.InfiniteTimeSpan"/> is rejected.
    /// </summary>
    [Pure]
    protected Changes ScheduleReminder(string name, object message, TimeSpan delay) =>
        NoChanges.ScheduleReminder(name, message, delay);

    /// <summary>
    /// Sends this aggregate a message at the given time, and replaces any reminder with the same name.
    /// </summary>
    [Pure]
    protected Changes ScheduleReminder(string name, object message, DateTimeOffset due) =>
        NoChanges.ScheduleReminder(name, message, due);

    /// <summary>
    /// Cancels this aggregate's reminder with the given name, if there is one, so that it never takes effect.
    /// </summary>
    [Pure]
    protected Changes CancelReminder(string name) => NoChanges.CancelReminder(name);

    /// <summary>Answers a command, and changes nothing.</summary>
    [Pure]
    protected Decision<TAnswer> Answer<TAnswer>(TAnswer answer) => NoChanges.ThenAnswer(_ => answer);

    /// <summary>Declines a command. The caller gets an <see cref="AggregateCallException"/>.</summary>
    /// <param name="code">A machine-readable code, such as <c>too-low</c>.</param>
    /// <param name="reason">A human-readable reason. It becomes the exception's message.</param>
    [Pure]
    protected Refusal Refuse(string code, string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(code);
        ArgumentNullException.ThrowIfNull(reason);
        return new Refusal(Handlers.Track(new RefuseStep(code, reason), previous: null));
    }

    private void Add<TInput>(InputKind kind, Func<TState, TInput, HandlerContext, Step?> handler) =>
        Handlers.Add(kind, typeof(TInput), new Handler(
            (state, input, context) => new(handler((TState)state, (TInput)input, context)), IsAsync: false));

    private void AddAwaiting<TInput, TResult>(
        InputKind kind, Func<TState, TInput, HandlerContext, Task<TResult>> handler,
        Func<TResult, Step?> lastOf) =>
        Handlers.Add(kind, typeof(TInput), new Handler(
            async (state, input, context) =>
                lastOf(await handler((TState)state, (TInput)input, context).ConfigureAwait(false)),
            IsAsync: true));

    /// <summary>
    /// Events, messages and reminder changes that are stored atomically. It is immutable: each method returns
    /// a longer chain, and only the chain that the handler returns takes effect.
    /// </summary>
    protected sealed class Changes : Decision
    {
        private readonly Handlers _handlers;

        internal Changes(Handlers handlers, Step? last)
            : base(last) => _handlers = handlers;

        /// <summary>
        /// Stores events in order. <see cref="Apply"/> gets them after a serialization round trip.
        /// </summary>
        [Pure]
        public Changes Store(params IEnumerable<object> events)
        {
            ArgumentNullException.ThrowIfNull(events);
            object[] all = [.. events];
            if (Array.Exists(all, one => one is null or (IEnumerable and not string)))
                throw new ArgumentException(
                    "An event is null, or is a collection. To store an event and a list of events, write "
                    + "Store([first, .. others]).",
                    nameof(events));
            if (Array.Exists(all, IsUnnamedGroup))
                throw new ArgumentException(
                    "An event is a tuple or an anonymous object, which Apply would get as a whole. Give each "
                    + "event a named type, such as a record, and write Store(first, second).",
                    nameof(events));
            return With(new StoreStep(all));
        }

        /// <summary>
        /// Sends a message to an aggregate. One sender's messages take effect once each, in order.
        /// </summary>
        [Pure]
        public Changes Send<TAggregate>(string id, object message)
            where TAggregate : Aggregate
        {
            ArgumentException.ThrowIfNullOrEmpty(id);
            ArgumentNullException.ThrowIfNull(message);
            return With(new SendToAggregateStep(typeof(TAggregate), id, message));
        }

        /// <summary>Sends a message to an actor that receives reminders.</summary>
        [Pure]
        public Changes Send(Recipient recipient, object message)
        {
            ArgumentNullException.ThrowIfNull(recipient);
            ArgumentNullException.ThrowIfNull(message);
            return With(new SendToRecipientStep(recipient, message));
        }

        /// <summary>
        /// Sends this aggregate a message after a delay, and replaces any reminder with the same name. A
        /// negative delay means now, but <see cref="Timeout.InfiniteTimeSpan"/> is rejected.
        /// </summary>
        [Pure]
        public Changes ScheduleReminder(string name, object message, TimeSpan delay)
        {
            if (delay < TimeSpan.Zero && delay != Timeout.InfiniteTimeSpan) delay = TimeSpan.Zero;
            return With(
                new ReminderStep(message, self => ReminderChange.Schedule(self, name, message, delay)));
        }

        /// <summary>
        /// Sends this aggregate a message at the given time, and replaces any reminder with the same name.
        /// </summary>
        [Pure]
        public Changes ScheduleReminder(string name, object message, DateTimeOffset due) =>
            With(new ReminderStep(message, self => ReminderChange.Schedule(self, name, message, due)));

        /// <summary>
        /// Cancels this aggregate's reminder with the given name, if there is one, so that it never takes
        /// effect.
        /// </summary>
        [Pure]
        public Changes CancelReminder(string name) =>
            With(new ReminderStep(message: null, self => ReminderChange.Cancel(self, name)));

        /// <summary>
        /// Replaces the headers of the command or message with these, for all events, messages and reminders
        /// of the decision. <see cref="EventHeaders.Empty"/> clears them. The last call in the chain wins.
        /// </summary>
        [Pure]
        public Changes WithHeaders(EventHeaders headers)
        {
            ArgumentNullException.ThrowIfNull(headers);
            return With(new HeadersStep(headers));
        }

        /// <summary>
        /// Ends the chain with an answer, which the caller gets once the decision is stored.
        /// </summary>
        /// <param name="answer">Computes the answer from the state after the events.</param>
        [Pure]
        public Decision<TAnswer> ThenAnswer<TAnswer>(Func<TState, TAnswer> answer)
        {
            ArgumentNullException.ThrowIfNull(answer);
            return new(_handlers.Track(new AnswerStep((state, _) => answer((TState)state)), Last));
        }

        /// <summary>Ends the chain with an answer that uses the new version, e.g. for an ETag.</summary>
        /// <param name="answer">Computes the answer from the state and version after the events.</param>
        [Pure]
        [OverloadResolutionPriority(-1)]   // A released call with a method group must keep its overload.
        public Decision<TAnswer> ThenAnswer<TAnswer>(Func<TState, long, TAnswer> answer)
        {
            ArgumentNullException.ThrowIfNull(answer);
            var step = new AnswerStep((state, version) => answer((TState)state, version));
            return new(_handlers.Track(step, Last));
        }

        // Only a compiler can give a type a name that begins with '<'.
        private static bool IsUnnamedGroup(object value) => value.GetType() is var type
            && (type.Name is ['<', ..] || type.IsMadeFrom(typeof(KeyValuePair<,>))
                || (value is ITuple && type.IsOfDotNet()));

        private Changes With(Step step) => new(_handlers, _handlers.Track(step, Last));
    }
}
