using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>One call in a handler's chain, such as <c>Store</c> in <c>Store(…).ThenAnswer(…)</c>.</summary>
/// <param name="method">The name of that call.</param>
internal abstract class Step(string method)
{
    public string Method => method;

    public Step? Previous { get; set; }

    public bool IsReturned { get; set; }
}

internal sealed class StoreStep(object[] events) : Step("Store")
{
    public object[] Events => events;
}

internal abstract class SendStep(object message) : Step("Send")
{
    public object Message => message;
}

internal sealed class SendToAggregateStep(Type aggregate, string id, object message) : SendStep(message)
{
    public Type Aggregate => aggregate;

    public string Id => id;
}

internal sealed class SendToRecipientStep(Recipient recipient, object message) : SendStep(message)
{
    public Recipient Recipient => recipient;
}

/// <summary>Schedules or cancels one of the aggregate's own reminders.</summary>
internal sealed class ReminderStep(object? message, Func<Recipient, ReminderChange> change)
    : Step(message is null ? "CancelReminder" : "ScheduleReminder")
{
    public object? Message => message;

    public ReminderChange For(Recipient self) => change(self);
}

internal sealed class HeadersStep(EventHeaders headers) : Step("WithHeaders")
{
    public EventHeaders Headers => headers;
}

internal sealed class AnswerStep(Func<object, long, object?> answer) : Step("Answer")
{
    public object? From(object state, long version) => answer(state, version);
}

internal sealed class RefuseStep(string code, string reason) : Step("Refuse")
{
    public string Code => code;

    public string Reason => reason;
}
