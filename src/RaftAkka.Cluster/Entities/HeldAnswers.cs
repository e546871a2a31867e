using Akka.Actor;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The answers of the present handler that a write may still turn into a failure. Each has its position in
/// the order of replies, so all later replies wait until it is released or replaced.
/// </summary>
internal sealed class HeldAnswers(ReplyOrder order)
{
    private readonly Queue<(object Answer, TaskCompletionSource<Task<object>> Reply)> _answers = [];

    public bool IsEmpty => _answers.Count == 0;

    public void Add(IActorRef caller, object answer)
    {
        var reply = new TaskCompletionSource<Task<object>>();
        _answers.Enqueue((answer, reply));
        order.SendLater(caller, reply.Task.Unwrap());
    }

    /// <param name="confirm">Gives the reply for an answer.</param>
    public void Release(Func<object, Task<object>> confirm)
    {
        while (_answers.TryDequeue(out var held)) held.Reply.SetResult(confirm(held.Answer));
    }

    /// <summary>Sends one reply in place of all answers, of which there is at least one.</summary>
    public void Replace(Task<object> failure)
    {
        _answers.Dequeue().Reply.SetResult(failure);
        while (_answers.TryDequeue(out var held)) held.Reply.SetCanceled();
    }
}
