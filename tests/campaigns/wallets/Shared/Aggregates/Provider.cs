using System.Collections.Concurrent;

namespace Wallets;

/// <summary>Stands for the outside service that a courier calls, and records how late each call is.</summary>
internal sealed class Provider
{
    private readonly ConcurrentQueue<(string Kind, TimeSpan Delay)> _calls = new();
    private TaskCompletionSource _answer = NewAnswer();

    public async Task TakeAsync(Parcel parcel, CancellationToken token)
    {
        // All copies run on one machine, and so have one clock.
        var delay = DateTimeOffset.UtcNow - parcel.Sent;
        if (parcel.Outage > TimeSpan.Zero && delay < parcel.Outage)
            throw new IOException("The provider is down.");

        if (parcel.IsSlow) await Volatile.Read(ref _answer).Task.WaitAsync(token);
        _calls.Enqueue((parcel.Kind, delay));
    }

    /// <summary>Ends the slow calls that have begun. The campaign decides when.</summary>
    public void Answer() => Interlocked.Exchange(ref _answer, NewAnswer()).SetResult();

    public IEnumerable<double> SecondsOf(string kind) =>
        _calls.Where(call => call.Kind == kind).Select(call => call.Delay.TotalSeconds);

    private static TaskCompletionSource NewAnswer() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
