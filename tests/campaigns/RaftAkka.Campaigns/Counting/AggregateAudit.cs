using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Counting;

/// <summary>After a fault, retries each answered addition, and compares all with the journal.</summary>
/// <param name="clients">The clients of one class.</param>
/// <param name="hasHeaders">Whether each event must have the header of its addition.</param>
internal sealed class AggregateAudit(CounterClients clients, bool hasHeaders = false)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private uint _requests;

    /// <returns>The wrong numbers and headers, and the mirrors that differ.</returns>
    public async Task<string[]> RunAsync()
    {
        var stored = await Task.WhenAll(clients.Answers.GroupBy(answer => answer.Counter).Select(AuditAsync));
        var headers = hasHeaders ? await Task.WhenAll(stored.Select(AuditHeadersAsync)) : [];
        return
        [
            .. stored.SelectMany(counter => counter.ViolationsIn(clients.Answers)),
            .. headers.SelectMany(violations => violations),
        ];
    }

    private int NextCopy() => (int)(Interlocked.Increment(ref _requests) % DeploySetup.Servers);

    private async Task<StoredCounter> AuditAsync(IGrouping<string, CounterAnswer> answers)
    {
        foreach (var answer in answers)
            await Within.Eventually(
                $"the retry of {answer} is answered", () => clients.RetryAsync(answer, NextCopy()),
                isAnswered => isAnswered, Timeout);

        var id = answers.Key;
        var deadline = DeployClock.Now + Timeout;
        while (true)
        {
            // The mirror comes first, so that a late addition cannot put it ahead.
            var mirror = await ReadAsync(id, clients.ReadMirrorAsync);
            var marks = await ReadAsync(id, clients.ReadJournalAsync);
            var isBehind = mirror != marks && marks.StartsWith(mirror, StringComparison.Ordinal);
            if (!isBehind || DeployClock.Now > deadline) return new(id, marks, mirror);

            await Task.Delay(PollInterval);
        }
    }

    // An addition's user is its mark, and its message passes the header on to the mirror.
    private async Task<List<string>> AuditHeadersAsync(StoredCounter counter)
    {
        List<string> violations = [];
        foreach (var id in (string[])[counter.Id, CounterClients.MirrorOf(counter.Id)])
        {
            var users = string.Concat(await ReadAsync(id, clients.ReadUsersAsync));
            if (users != counter.Marks) violations.Add($"{id} has the users {users} for {counter.Marks}");
        }

        return violations;
    }

    private async Task<T> ReadAsync<T>(string id, Func<string, int, Task<T?>> read) where T : class =>
        (await Within.Eventually(
            $"the journal answers for {id}", () => read(id, NextCopy()), marks => marks is not null,
            Timeout))!;
}
