using System.Security.Cryptography;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Tests.Writes;

/// <summary>
/// A journal whose commands succeed, fail, end late or hang. A command's fate depends only on its bytes, so
/// two runs of one program meet the same faults, however their threads interleave.
/// </summary>
/// <param name="hangs">Whether a late command outlasts its timeout, instead of waiting for one gate.</param>
internal sealed class ScriptedServers(bool hangs) : IRaftClient, IDisposable
{
    public const int Gates = 4;

    private readonly DirectJournal _journal = new();
    private readonly List<(string Hash, CancellationToken? OfHung)> _commands = [];
    private readonly TaskCompletionSource[] _gates =
        [.. Enumerable.Range(0, Gates).Select(_ => new TaskCompletionSource())];

    /// <summary>The commands so far, and for each one that hangs, whether its token is canceled.</summary>
    public List<string> Commands()
    {
        lock (_commands)
            return [.. _commands.Select(one => $"{one.Hash} {one.OfHung?.IsCancellationRequested}").Order()];
    }

    public void Open(int gate) => _gates[gate].SetResult();

    public async Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        var hash = SHA256.HashData(command.Span);
        var (isLate, isUnsent, gate) = (hash[0] % 2 == 0, hash[1] % 2 == 0, _gates[hash[2] % Gates].Task);
        lock (_commands)
            _commands.Add((Convert.ToHexString(hash), isLate && hangs ? cancellationToken : null));

        if (isLate) await gate.WaitAsync(isUnsent ? cancellationToken : default).ConfigureAwait(false);
        return (hash[3] % 16) switch
        {
            0 => throw new CommandNotAppliedException("No leader."),
            1 => throw new OutcomeUnknownException("No result."),
            2 => throw new OperationCanceledException("Stopped."),
            _ => _journal.Apply(command.ToArray()),
        };
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public void Dispose() => _journal.Dispose();
}
