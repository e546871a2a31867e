using RaftAkka.Client;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Holds back a node's journal writes and lease acquisitions while it cannot prove that it belongs to the one
/// Akka cluster. The gate is always open unless RaftAkka forms that cluster. When it closes, the writes that
/// have passed it and are still open wait, too. They fail when it closes for good.
/// </summary>
internal sealed class MembershipGate : ISendPermit
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private volatile Func<string?> _obstacle = () => null;
    private volatile Func<bool>? _hasEnded;

    public string? Obstacle => _obstacle();

    public bool HasEnded => _hasEnded?.Invoke() == true;

    public bool IsOpen => Obstacle is null;

    /// <param name="obstacle">Says in a sentence why the gate is closed; null if it is open.</param>
    /// <param name="hasEnded">Whether it will never open again.</param>
    public void CloseWhile(Func<string?> obstacle, Func<bool>? hasEnded = null)
    {
        _obstacle = obstacle;
        _hasEnded = hasEnded;
    }

    /// <summary>Waits until the gate is open.</summary>
    /// <exception cref="CommandNotAppliedException">It has stayed closed.</exception>
    public async Task PassAsync(TimeSpan timeout, CancellationToken token)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (_obstacle() is { } obstacle)
        {
            if (TimeProvider.System.GetElapsedTime(started) >= timeout)
                throw new CommandNotAppliedException($"The request was not sent. {obstacle}");

            await Task.Delay(RetryDelay, token).ConfigureAwait(false);
        }
    }
}
