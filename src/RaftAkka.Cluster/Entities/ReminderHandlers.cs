namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The handlers of <c>Reminded</c>. One lasts until another for its type replaces it, and comes back when the
/// stacked behaviour that replaced it ends. The handler of a subtype goes before that of its base.
/// </summary>
internal sealed class ReminderHandlers
{
    private readonly List<Handler> _handlers = [];
    private readonly Stack<Handler[]> _belowBehaviours = [];

    public void Set<TMessage>(Func<TMessage, Task> handler) =>
        Set(new Handler(typeof(TMessage), message => handler((TMessage)message)));

    public Func<object, Task>? Find(object message) =>
        _handlers.Find(one => one.Type.IsInstanceOfType(message))?.Handle;

    public void OnBecomeStacked() => _belowBehaviours.Push([.. _handlers]);

    public void OnUnbecomeStacked()
    {
        if (!_belowBehaviours.TryPop(out var earlier)) return;

        _handlers.RemoveAll(one => earlier.Any(below => below.Type.IsAssignableFrom(one.Type)));
        _handlers.InsertRange(0, earlier);
    }

    private void Set(Handler handler)
    {
        var index = _handlers.FindIndex(one => one.Type.IsAssignableFrom(handler.Type));
        if (index < 0) _handlers.Add(handler);
        else if (_handlers[index].Type == handler.Type) _handlers[index] = handler;
        else _handlers.Insert(index, handler);
    }

    private sealed record Handler(Type Type, Func<object, Task> Handle);
}
