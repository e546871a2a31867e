using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Gives an <c>async void</c> callback a task. C# makes one of each async lambda that is passed as an
/// <see cref="Action"/>. It reports its end and its exception only to a synchronization context, and without
/// one, that exception ends the process.
/// </summary>
internal sealed class AsyncVoidCall : SynchronizationContext
{
    private static readonly ConditionalWeakTable<MethodInfo, StrongBox<bool>> AsyncMethods = [];

    private readonly TaskScheduler _scheduler = TaskScheduler.Current;
    private readonly TaskCompletionSource _ended = new();
    private Exception? _failure;
    private int _operations;

    public static bool IsAsync(Delegate callback) => AsyncMethods
        .GetValue(callback.Method, method => new(method.IsDefined(typeof(AsyncStateMachineAttribute)))).Value;

    /// <summary>Runs the callback, and all its continuations on the present task scheduler.</summary>
    public static Task RunAsync(Action callback)
    {
        var call = new AsyncVoidCall();
        call.OperationStarted();
        call.Run(callback);
        return call._ended.Task;
    }

    public override void OperationStarted() => Interlocked.Increment(ref _operations);

    public override void OperationCompleted()
    {
        if (Interlocked.Decrement(ref _operations) > 0) return;

        if (_failure is null) _ended.TrySetResult();
        else _ended.TrySetException(_failure);
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        OperationStarted();
        _ = Task.Factory.StartNew(
            () => Run(() => d(state)), CancellationToken.None, TaskCreationOptions.None, _scheduler);
    }

    private void Run(Action part)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            part();
        }
        catch (Exception e)
        {
            _failure ??= e;
        }
        finally
        {
            SetSynchronizationContext(outer);
            OperationCompleted();
        }
    }
}
