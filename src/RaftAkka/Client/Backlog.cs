using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Client;

/// <summary>
/// The calls of one kind that queue, first come, first served. Only a limited number is admitted at a time,
/// so a burst delays neither the other kinds nor the calls that do not queue.
/// </summary>
/// <param name="callsMax">The client's limit. Half as many calls are admitted, beside the others.</param>
internal sealed class Backlog(int callsMax)
{
    private int _admitted;

    public WaitingCalls Calls { get; } = new(callsMax);

    /// <summary>Takes the oldest open call, unless too many are admitted.</summary>
    public bool TryAdmit([NotNullWhen(true)] out ClientCall? call)
    {
        while (Calls.TryPeek(out call) && !call.IsOpen) Calls.RemoveFirst();
        if (call is null || _admitted >= Math.Max(1, callsMax / 2)) return false;

        Calls.RemoveFirst();
        call.IsInBacklog = false;
        _admitted++;
        return true;
    }

    public void OnClosed(ClientCall call)
    {
        if (!call.IsInBacklog) _admitted--;
    }
}
