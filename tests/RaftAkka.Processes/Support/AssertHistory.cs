using RaftAkka.Testing.Judging;

namespace RaftAkka.Processes.Support;

/// <summary>Asserts about what the clients saw.</summary>
internal static class AssertHistory
{
    /// <summary>The history is linearizable. If not, the message has the violation and the path of the whole history.</summary>
    public static void IsLinearizable(IReadOnlyList<KeyOperation> history)
    {
        var verdict = Judge.Check(history, Budget.Steps(50_000_000));
        if (verdict.IsLinearizable) return;

        var file = Path.Combine(Path.GetTempPath(), $"raftakka-history-{Guid.NewGuid():N}.jsonl");
        HistoryFile.Write(file, history);
        Assert.Fail(
            $"{verdict.Answer} on key {verdict.Counterexample?.Key ?? string.Join(", ", verdict.UndecidedKeys)}:\n"
            + $"{string.Join('\n', verdict.Counterexample?.Window ?? [])}\nThe whole history is in {file}.");
    }
}
