using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>A journal that goes back to an earlier log while its client lives on.</summary>
internal sealed class RecoverableJournal : IRaftClient, IDisposable
{
    private readonly List<CommittedCommand> _log = [];
    private readonly List<DirectJournal> _servers = [new()];
    private TaskCompletionSource _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RecoverableJournal() => Client = new JournalClient(this);

    public JournalClient Client { get; }

    public DirectJournal Server => _servers[^1];

    public CommittedCommand[] Backup() => [.. _log];

    /// <param name="backup">The log that survives.</param>
    /// <param name="clock">The new leader's time, in microseconds since 1970.</param>
    public void Restore(CommittedCommand[] backup, long clock)
    {
        _log.Clear();
        _log.AddRange([.. backup, new CommittedCommand { LossTime = clock }]);
        var server = new DirectJournal();
        foreach (var command in _log) server.Machine.Apply(command);
        server.Machine.EndBatch(default);
        _servers.Add(server);
        Interlocked.Exchange(ref _replaced, new(TaskCreationOptions.RunContinuationsAsynchronously))
            .SetResult();
    }

    public JournalReply Apply(JournalCommand command) => ReplyCodec.Decode(command, Apply(command.Encode()));

    public ReadOnlyMemory<byte> Apply(byte[] command)
    {
        _log.Add(new CommittedCommand { Body = command, Time = Server.Now });
        return Server.Apply(command);
    }

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Task.FromResult(Apply(command.ToArray()));

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        AskAsync(() => Server.QueryAsync(query, consistency, timeout, cancellationToken));

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        AskAsync(() => Server.LongPollAsync(query, consistency, cancellationToken));

    public void Dispose() => _servers.ForEach(server => server.Dispose());

    private async Task<ReadOnlyMemory<byte>> AskAsync(Func<Task<ReadOnlyMemory<byte>>> ask)
    {
        try
        {
            while (true)
            {
                var (replaced, answer) = (_replaced.Task, ask());
                if (await Task.WhenAny(answer, replaced) == answer) return await answer;
            }
        }
        catch (InvalidDataException e)
        {
            throw new QueryFailedException(e.Message) { IsFinal = true };
        }
    }
}
