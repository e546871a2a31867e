// A restore runs outside the actors, and this clock only paces its messages.
#pragma warning disable RS0030

using RaftAkka.Protocol;

namespace RaftAkka.Operations;

/// <summary>Says every few seconds how far a restore is. A short restore says nothing.</summary>
/// <param name="show">Gets each sentence.</param>
/// <param name="clock">Times the pauses.</param>
internal sealed class RestoreProgress(Action<string> show, TimeProvider clock)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private long _shownAt = clock.GetTimestamp();

    private bool IsDue => clock.GetElapsedTime(_shownAt) >= Pause;

    public void OnDownloaded(GroupName group, long bytes)
    {
        if (IsDue) Show($"The restore of group {group} has read {bytes >> 20} MiB of the full backup.");
    }

    public void OnEntry(GroupName group, LogIndex index, LogIndex end)
    {
        if (IsDue) Show($"The restore of group {group} is at entry {index} of at most {end}.");
    }

    private void Show(string sentence)
    {
        _shownAt = clock.GetTimestamp();
        show(sentence);
    }
}
