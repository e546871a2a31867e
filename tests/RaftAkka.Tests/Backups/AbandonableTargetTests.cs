using RaftAkka.Server.Archiving;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Backups;

public sealed class AbandonableTargetTests : IDisposable
{
    private readonly MemoryTarget _memory = new();

    public void Dispose() => _memory.Dispose();

    [Fact]
    public void Bytes_and_failures_pass_through()
    {
        using var target = new AbandonableTarget(_memory);
        byte[] bytes = [.. Enumerable.Range(0, 200_000).Select(number => (byte)(number / 7))];

        target.Put("a", bytes, CancellationToken.None);

        Assert.Equal(bytes, target.Get("a", CancellationToken.None));
        Assert.True(Assert.Throws<BackupTargetException>(() => target.Get("b", default)).IsNotFound);
    }

    [Fact]
    public async Task A_caller_leaves_a_call_that_ignores_its_token()
    {
        using var stopping = new CancellationTokenSource();
        using var target = new AbandonableTarget(_memory);
        var mount = new TaskCompletionSource();
        _memory.Fails = (step, _) =>
        {
            if (step != TargetStep.Commit) return false;

            stopping.Cancel();
            return mount.Task.Wait(2 * Patience.Limit);
        };

        var put = Task.Run(() => target.Put("a", [1], stopping.Token));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => put.WaitAsync(Patience.Limit));
        mount.SetResult();
    }
}
