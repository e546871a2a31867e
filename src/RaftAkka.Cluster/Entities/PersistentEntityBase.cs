using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Akka's ways to register handlers, as a <see cref="PersistentEntity{TState}"/> offers them: each handler
/// can await. Derive from that class, not from this one.
/// </summary>
/// <remarks>
/// Akka's methods are not virtual. C# prefers any fitting method of a derived class, so this one repeats all
/// overloads of a name, and each call keeps its meaning.
/// </remarks>
public abstract class PersistentEntityBase : ReceivePersistentActor
{
    private readonly List<Type> _namedTypes = [];
    private Type? _recoveredEvent;
    private bool _recoversSnapshots;

    private protected PersistentEntityBase()
    {
    }

    internal ReminderHandlers ReminderHandlers { get; } = new();

    /// <summary>A type of events with a handler of the recovery, unless snapshots have one, too.</summary>
    private protected Type? EventRecoveredWithoutSnapshots => _recoversSnapshots ? null : _recoveredEvent;

    /// <summary>Registers a handler of commands. If it is async, the next message waits for it.</summary>
    protected new void Command<T>(Action<T> handler, Predicate<T>? shouldHandle = null) =>
        base.Command(AsCommand(Named(typeof(T), handler)), shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command<T>(Predicate<T> shouldHandle, Action<T> handler) =>
        Command(handler, shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command<T>(Func<T, bool> handler) => base.Command(Named(typeof(T), handler));

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command(
        Type messageType, Action<object> handler, Predicate<object>? shouldHandle = null) =>
        base.Command(messageType, AsCommand(Named(messageType, handler)), shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command(Type messageType, Predicate<object> shouldHandle, Action<object> handler) =>
        Command(messageType, handler, shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command(Type messageType, Func<object, bool> handler) =>
        base.Command(messageType, Named(messageType, handler));

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void Command(Action<object> handler) => CommandAny(handler);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAny(Action<object> handler) => base.CommandAny(AsCommand(handler));

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAsync<T>(Func<T, Task> handler, Predicate<T>? shouldHandle = null) =>
        Command(AsAsyncCommand(handler), shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAsync<T>(Predicate<T> shouldHandle, Func<T, Task> handler) =>
        CommandAsync(handler, shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAsync(
        Type messageType, Func<object, Task> handler, Predicate<object>? shouldHandle = null) =>
        Command(messageType, AsAsyncCommand(handler), shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAsync(
        Type messageType, Predicate<object> shouldHandle, Func<object, Task> handler) =>
        CommandAsync(messageType, handler, shouldHandle);

    /// <inheritdoc cref="Command{T}(Action{T}, Predicate{T})"/>
    protected new void CommandAnyAsync(Func<object, Task> handler) => CommandAny(AsAsyncCommand(handler));

    /// <summary>Registers a handler of the recovery. It runs once the state has its message.</summary>
    protected new void Recover<T>(Action<T> handler, Predicate<T>? shouldHandle = null) =>
        base.Recover(Awaited(Recovering(typeof(T), handler)), shouldHandle);

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void Recover<T>(Predicate<T> shouldHandle, Action<T> handler) =>
        Recover(handler, shouldHandle);

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void Recover<T>(Func<T, bool> handler) => base.Recover(Recovering(typeof(T), handler));

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void Recover(
        Type messageType, Action<object> handler, Predicate<object>? shouldHandle = null) =>
        base.Recover(messageType, Awaited(Recovering(messageType, handler)), shouldHandle);

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void Recover(Type messageType, Predicate<object> shouldHandle, Action<object> handler) =>
        Recover(messageType, handler, shouldHandle);

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void Recover(Type messageType, Func<object, bool> handler) =>
        base.Recover(messageType, Recovering(messageType, handler));

    /// <inheritdoc cref="Recover{T}(Action{T}, Predicate{T})"/>
    protected new void RecoverAny(Action<object> handler) => base.RecoverAny(Awaited(handler));

    /// <summary>Runs a task as a part of the present handler. The next message waits for it.</summary>
    protected new void RunTask(Func<Task> action) => StartTask(action);

    /// <summary>Adds a behaviour, which lasts until <see cref="UnbecomeStacked"/>.</summary>
    protected new void BecomeStacked(Action configure)
    {
        ReminderHandlers.OnBecomeStacked();
        base.BecomeStacked(configure);
    }

    /// <inheritdoc cref="BecomeStacked(Action)"/>
    protected new void BecomeStacked(UntypedReceive receive)
    {
        ReminderHandlers.OnBecomeStacked();
        base.BecomeStacked(receive);
    }

    /// <summary>Returns to the behaviour before, with the handlers of reminders that it had.</summary>
    protected new void UnbecomeStacked()
    {
        ReminderHandlers.OnUnbecomeStacked();
        base.UnbecomeStacked();
    }

    private protected abstract void StartTask(Func<Task> work);

    private protected abstract void StartAsyncCommand(Func<Task> handler);

    // If a task fails before its first await, Akka first returns one stashed command, and at the restart puts
    // the others ahead of that one. An exception of the handler itself keeps their order.
    internal void StartAkkaTask(Func<Task> work)
    {
        var ended = Task.CompletedTask;
        base.RunTask(() =>
        {
            var task = work();
            if (!task.IsCompleted) return task;

            ended = task;
            return Task.CompletedTask;
        });
        ended.GetAwaiter().GetResult();
    }

    /// <summary>
    /// Whether a handler has asked for such messages by their type. One for all messages has not, and may
    /// take the outcome of a snapshot that it never saved for a wrong command.
    /// </summary>
    internal bool HasNamed(object message) =>
        _namedTypes.Exists(type => type.IsInstanceOfType(message));

    private protected Action<T> Awaited<T>(Action<T> handler) => AsyncVoidCall.IsAsync(handler)
        ? InTask<T>(message => AsyncVoidCall.RunAsync(() => handler(message)))
        : handler;

    private protected Action Awaited(Action callback) =>
        AsyncVoidCall.IsAsync(callback) ? () => StartTask(() => AsyncVoidCall.RunAsync(callback)) : callback;

    private protected Action<T> InTask<T>(Func<T, Task> handler) =>
        message => StartTask(() => handler(message));

    private Action<T> AsCommand<T>(Action<T> handler) => AsyncVoidCall.IsAsync(handler)
        ? AsAsyncCommand<T>(message => AsyncVoidCall.RunAsync(() => handler(message)))
        : handler;

    private Action<T> AsAsyncCommand<T>(Func<T, Task> handler) =>
        message => StartAsyncCommand(() => handler(message));

    // A handler for all messages may well ignore snapshots, so it counts neither way.
    private THandler Recovering<THandler>(Type type, THandler handler)
    {
        if (type == typeof(SnapshotOffer)) _recoversSnapshots = true;
        else if (type != typeof(object) && type != typeof(RecoveryCompleted)) _recoveredEvent ??= type;
        return handler;
    }

    private THandler Named<THandler>(Type type, THandler handler)
    {
        if (type != typeof(object) && !_namedTypes.Contains(type)) _namedTypes.Add(type);
        return handler;
    }
}
