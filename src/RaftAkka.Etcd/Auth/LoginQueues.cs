using Grpc.Core;

namespace RaftAkka.Etcd.Auth;

/// <summary>Queues by key, in each of which one login runs at a time. Thread-safe.</summary>
internal sealed class LoginQueues
{
    /// <summary>The length of a queue in which a login has failed. Others have no limit.</summary>
    public const int LengthMax = 32;

    // The first login of each queue runs.
    private readonly Dictionary<object, List<TaskCompletionSource>> _queues = [];
    private readonly HashSet<object> _failing = [];

    /// <summary>Waits for the earlier logins. Unless it fails, <see cref="Leave"/> must follow.</summary>
    public Task EnterAsync(object key)
    {
        var login = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_queues)
        {
            if (_queues.TryAdd(key, [])) login.SetResult();
            _queues[key].Add(login);
            if (_failing.Contains(key)) Limit(key);
        }

        return login.Task;
    }

    /// <summary>Refuses the logins beyond <see cref="LengthMax"/>, until the queue is empty.</summary>
    public void Limit(object key)
    {
        lock (_queues)
        {
            _failing.Add(key);
            for (var queue = _queues[key]; queue.Count > LengthMax; queue.RemoveAt(queue.Count - 1))
                queue[^1].SetException(AuthErrors.Of(StatusCode.ResourceExhausted, "too many requests"));
        }
    }

    public void Leave(object key)
    {
        lock (_queues)
        {
            _queues[key].RemoveAt(0);
            if (_queues[key] is [var next, ..]) next.SetResult();
            else _ = _queues.Remove(key) && _failing.Remove(key);
        }
    }
}
