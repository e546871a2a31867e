using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Writes and reads one actor system's service discovery keys in the store. A restored or copied store also
/// contains the keys of the original cluster's nodes. So a reader first writes a "question" key, which makes
/// live nodes rewrite their keys, and trusts only the keys written after it.
/// </summary>
internal sealed class Announcements(LeaseStore store)
{
    // The value of an announcement. Without it, a node of 0.8.0 assumes that the writer runs an older
    // release.
    private const string Format = "2";

    private static readonly TimeSpan AnswerInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _folder = $"{store.Prefix}#discovery/";
    private readonly string _questionKey = $"{store.Prefix}#discovery-question";
    private volatile Question? _question;

    /// <summary>Announces an address, and answers questions, until the lease is lost.</summary>
    public async Task KeepAsync(string service, string address, KeptLease lease)
    {
        var key = $"{_folder}{Uri.EscapeDataString(service)}/{address}";
        var put = new Transaction
        {
            Then = [Operation.Put(key, Format, lease.Id), .. store.Succession.Mark(lease.Id)],
        };
        var written = await store.Client.TransactAsync(put).ConfigureAwait(false);
        while (!lease.Lost.IsCancellationRequested && !store.IsDisposed)
        {
            try
            {
                var question = await store.Client.GetAsync(_questionKey).ConfigureAwait(false);
                if (question?.ModRevision > written.Revision)
                    written = await store.Client.TransactAsync(put).ConfigureAwait(false);
            }
            catch (RaftClientException)
            {
                // Ignore the failure: the announcement stays for as long as its lease does.
            }

            await Task.Delay(AnswerInterval).ConfigureAwait(false);
        }
    }

    /// <summary>The addresses of a service's nodes that use this store.</summary>
    /// <exception cref="TimeoutException">It is not known yet whether a node does.</exception>
    public async Task<IEnumerable<string>> FindAsync(string service, TimeSpan timeout)
    {
        var started = store.Time.GetTimestamp();
        var question = _question ??= await AskAsync(timeout).ConfigureAwait(false);
        while (true)
        {
            var waited = store.Time.GetElapsedTime(question.Time);
            var all = await ReadAsync(service, timeout).ConfigureAwait(false);
            var silent = all.Where(one => one.Revision < question.Revision).ToList();

            // Wait for silent nodes, because a list that omits a live node could make Cluster Bootstrap form
            // a second cluster.
            if (silent.Count == 0 || waited > 4 * AnswerInterval)
                return all.Except(silent).Select(one => one.Address);
            if (store.Time.GetElapsedTime(started) + ReadInterval >= timeout)
                throw new TimeoutException(
                    $"The lookup of '{service}' has no result yet: it is unknown whether "
                    + $"{string.Join(", ", silent.Select(one => one.Address))} still use this store. Try "
                    + "again.");

            await Task.Delay(ReadInterval).ConfigureAwait(false);
        }
    }

    // The name under which Cluster Bootstrap looks for an actor system.
    private static string BootstrapNameOf(string service) =>
        string.Concat(service.Select(letter => letter is '_' or ' ' ? '-' : char.ToLowerInvariant(letter)));

    private async Task<Question> AskAsync(TimeSpan timeout)
    {
        var put = new Transaction { Then = [Operation.Put(_questionKey, "")] };
        try
        {
            var result = await store.Client.TransactAsync(put, timeout).ConfigureAwait(false);
            return new Question(result.Revision, store.Time.GetTimestamp());
        }
        catch (NotPermittedException)
        {
            // A read-only node cannot write the question, so it trusts all announcements.
            return new Question(Revision: 0, store.Time.GetTimestamp());
        }
    }

    private async Task<List<Announcement>> ReadAsync(string service, TimeSpan timeout)
    {
        var all = await store.Client.ListAsync(_folder, timeout: timeout)
            .Select(Parse).ToListAsync().ConfigureAwait(false);
        return all.FindAll(one => one.Service == service) is [_, ..] exact
            ? exact
            : all.FindAll(one => BootstrapNameOf(one.Service) == service);
    }

    private Announcement Parse(KeyValueEntry entry)
    {
        var parts = entry.KeyText[_folder.Length..].Split('/', 2);
        return new(Uri.UnescapeDataString(parts[0]), parts[^1], entry.ModRevision);
    }

    private sealed record Question(long Revision, long Time);

    private sealed record Announcement(string Service, string Address, long Revision);
}
