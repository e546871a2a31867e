using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Tool.Live;

/// <summary>
/// Caches a response briefly for all viewers, so that more viewers do not cause more work. It fetches only on
/// demand, and never twice concurrently. Thread-safe.
/// </summary>
internal sealed class SharedAnswer(Func<Task<byte[]>> ask, TimeProvider clock)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    // In an outage, a fetch takes seconds, and many tabs waiting for it would use up a browser's connections.
    // So only the viewer that triggered the fetch waits. The others get the previous response, up to this
    // age.
    private static readonly TimeSpan PreviousAgeMax = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private Answer? _last;
    private Answer? _previous;

    public Task<byte[]> GetAsync()
    {
        lock (_lock)
        {
            if (_last is { Json.IsCompleted: false })
                return IsYounger(_previous, PreviousAgeMax) ? _previous.Json : _last.Json;

            if (!IsYounger(_last, Lifetime))
                (_previous, _last) = (_last, new Answer(Task.Run(ask), clock.GetTimestamp()));
            return _last.Json;
        }
    }

    private bool IsYounger([NotNullWhen(true)] Answer? answer, TimeSpan age) =>
        answer is not null && clock.GetElapsedTime(answer.AskedAt) < age;

    private sealed record Answer(Task<byte[]> Json, long AskedAt);
}
