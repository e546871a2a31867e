using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>What an aggregate is asked. The numbers are part of the messages between instances.</summary>
internal enum InputKind
{
    Command = 0,
    Query = 1,

    /// <summary>A message or a reminder.</summary>
    Message = 2,
}

/// <summary>A handler of any kind, which returns the last step of its decision.</summary>
internal sealed record Handler(Func<object, object, HandlerContext, ValueTask<Step?>> RunAsync, bool IsAsync);

/// <summary>The handlers of one object of the user's class. It runs one of them at a time.</summary>
internal sealed class Handlers(Type aggregate)
{
    private const string ChainCure =
        "Only the returned value counts, so return one chain, such as Store(…).Send(…).ThenAnswer(…).";

    private const string RefusalCure =
        "A refusal stores nothing, so refuse before you build changes. To record a failed attempt, store it, "
        + "and say no in the answer.";

    private readonly Dictionary<(InputKind Kind, Type Input), Handler> _all = [];
    private List<Step>? _made;
    private bool _isClosed;

    public IReadOnlyDictionary<(InputKind Kind, Type Input), Handler> All => _all;

    public static string DescribeMissing(Type aggregate, InputKind kind, Type input) =>
        $"{aggregate.Display()} has no handler for the {input.Display()}. Add one in its constructor, with "
        + (kind == InputKind.Command ? "Handle." : $"Handle{kind}.");

    public void Add(InputKind kind, Type input, Handler handler)
    {
        if (_made is not null)
            throw new InvalidOperationException(
                $"{aggregate.Display()} adds a handler while it runs. Add all handlers in the constructor, "
                + "and let them look at the state.");
        if (input.IsAbstract || input == typeof(object))
            throw new InvalidOperationException(
                $"{aggregate.Display()} has a handler for the base type {input.Display()}, but a handler "
                + "only gets its exact type. Add one for each subtype.");
        if (!_all.TryAdd((kind, input), handler))
            throw new InvalidOperationException(
                $"{aggregate.Display()} has two handlers for the {input.Display()}. Join them into one.");
    }

    /// <summary>Call it before the class's code runs outside a handler.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Notes a step, so that a handler cannot drop it unnoticed.</summary>
    public TStep Track<TStep>(TStep step, Step? previous)
        where TStep : Step
    {
        if (_isClosed)
            throw new InvalidOperationException(
                $"{aggregate.Display()} has called {step.Method} outside its handler, such as in Apply or "
                + $"ThenAnswer, where that has no effect. {ChainCure}");

        step.Previous = previous;
        if (_made is { } made)
            lock (made) made.Add(step);
        return step;
    }

    /// <returns>The steps of the decision, in their order.</returns>
    public async ValueTask<List<Step>> RunAsync(
        InputKind kind, object state, object input, HandlerContext context)
    {
        if (!_all.TryGetValue((kind, input.GetType()), out var handler))
            throw new InvalidOperationException(DescribeMissing(aggregate, kind, input.GetType()));

        _isClosed = false;
        var made = _made = [];
        var steps = new List<Step>();
        var last = await handler.RunAsync(state, input, context).ConfigureAwait(false);
        Close();
        for (var step = last; step is not null; step = step.Previous)
        {
            RequireHandlerOfOwnMessage(step);
            step.IsReturned = true;
            steps.Add(step);
        }

        if (made.Find(step => !step.IsReturned) is { } dropped)
            throw new InvalidOperationException(
                $"The handler of {input.GetType().Display()} has called {dropped.Method}, but has not "
                + $"returned its result. {(last is RefuseStep ? RefusalCure : ChainCure)}");
        steps.Reverse();
        return steps;
    }

    // Such a message would stay pending for good.
    private void RequireHandlerOfOwnMessage(Step step)
    {
        var message = step is SendToAggregateStep send && send.Aggregate == aggregate
            ? send.Message
            : (step as ReminderStep)?.Message;
        if (message is not null && !_all.ContainsKey((InputKind.Message, message.GetType())))
            throw new InvalidOperationException(
                DescribeMissing(aggregate, InputKind.Message, message.GetType()));
    }
}
