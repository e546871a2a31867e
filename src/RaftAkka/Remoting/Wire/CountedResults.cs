using System.Collections;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Wire;

/// <summary>
/// Results that count towards a limit until the answer is serialized, or until the sender releases them because
/// the answer will never be. Thread-safe.
/// </summary>
/// <param name="results">The results.</param>
/// <param name="bytes">Their size.</param>
/// <param name="release">Called once, with <see cref="Bytes"/>.</param>
internal sealed class CountedResults(IReadOnlyList<CommandResult> results, int bytes, Action<int> release)
    : IReadOnlyList<CommandResult>
{
    private Action<int>? _release = release;

    /// <summary>The size of the results in bytes.</summary>
    public int Bytes { get; } = bytes;

    /// <summary>Whether the results no longer count.</summary>
    public bool IsReleased => Volatile.Read(ref _release) is null;

    public int Count => results.Count;

    public CommandResult this[int index] => results[index];

    /// <summary>Ends the counting. Further calls have no effect.</summary>
    public void Release() => Interlocked.Exchange(ref _release, null)?.Invoke(Bytes);

    public IEnumerator<CommandResult> GetEnumerator() => results.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
