using RaftAkka.Client;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Users;

/// <summary>The commands and queries of all users, for the judge.</summary>
internal sealed class CallHistory
{
    private readonly List<RecordedCall> _calls = [];
    private long _clock;

    /// <summary>The calls, in the order in which they began.</summary>
    public IReadOnlyList<RecordedCall> Calls => _calls;

    public int Answered => _calls.Count(call => call.Result is not null);

    public int Unknown => _calls.Count(call => call is { Kind: ClientCallKind.Command, Result: null, IsRefused: false });

    public RecordedCall Begin(string user, ClientCall call)
    {
        _calls.Add(new RecordedCall(user, call.Kind, call.Body.ToArray(), ++_clock)
        {
            IsStale = call.Consistency == ReadConsistency.Stale,
        });
        return _calls[^1];
    }

    public void End(RecordedCall call, ReadOnlyMemory<byte>? result, Exception? failure)
    {
        if (result is { } bytes) (call.Result, call.Returned) = (bytes.ToArray(), ++_clock);
        call.IsRefused = failure is CommandNotAppliedException or CallCanceledException { OutcomeUnknown: false };
    }
}
