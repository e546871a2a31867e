namespace RaftAkka.Testing.Judging;

internal enum Answer { Linearizable, NotLinearizable, Undecided }

/// <summary>
/// Why a history is not linearizable: operations on one key, in the order of their calls, that have no legal
/// order, so that the whole history has none. <c>Refused</c> are failed operations on the key that would have
/// written a value read in this window.
/// </summary>
internal sealed record Counterexample(
    string Key, IReadOnlyList<KeyOperation> Window, IReadOnlyList<KeyOperation> Refused);

/// <summary>
/// The answer. It includes the violation if the history is not linearizable, and the unfinished keys if it is undecided.
/// </summary>
internal sealed record Judgement(
    Answer Answer, int Operations, int Keys, int Clients, long StepsSpent,
    Counterexample? Counterexample, IReadOnlyList<string> UndecidedKeys)
{
    public bool IsLinearizable => Answer == Answer.Linearizable;
}
