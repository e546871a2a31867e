using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Naming;

/// <summary>
/// Finds what the journal stores under an id prefix or a region. It caches each result, because a refused
/// instance keeps asking, a search may read all ids, and a queue in use is sometimes empty.
/// </summary>
internal sealed class StoredUnderNames(JournalClient journal)
{
    // Each lookup costs a query, and an aggregate may be about to take over millions of ids from actors.
    private const int DecisionLookupsMax = 1000;
    private const int SampledIdsMax = 20;

    private readonly Dictionary<string, HashSet<StoredType>> _samples = [];
    private readonly Dictionary<(string Question, string Name), string?> _answers = [];

    /// <summary>
    /// Finds a persistence id that starts with the prefix, but not with a longer prefix in <c>others</c>.
    /// </summary>
    public Task<string?> FindIdAsync(string prefix, IEnumerable<string> others, CancellationToken token) =>
        AskOnceAsync(nameof(FindIdAsync), prefix, IdsAsync(prefix, others, token), token);

    /// <summary>As <see cref="FindIdAsync"/>, for an id that an aggregate has written.</summary>
    public Task<string?> FindDecidedIdAsync(
        string prefix, IEnumerable<string> others, CancellationToken token) => AskOnceAsync(
        nameof(FindDecidedIdAsync), prefix,
        IdsAsync(prefix, others, token).Take(DecisionLookupsMax).Where(HasDecisionsAsync), token);

    /// <summary>Finds the recipient of a pending message or reminder.</summary>
    public Task<string?> FindRecipientAsync(string region, CancellationToken token) => AskOnceAsync(
        nameof(FindRecipientAsync), region,
        journal.ListRemindersAsync(Encoding.UTF8.GetBytes($"{region}/"), 1, token)
            .Select(one => one.Recipient),
        token);

    /// <summary>Reads the classes of the first events of the first ids with a prefix.</summary>
    public async Task<HashSet<StoredType>> SampleClassesAsync(
        string prefix, IEnumerable<string> others, CancellationToken token)
    {
        if (_samples.TryGetValue(prefix, out var known)) return known;

        var classes = new HashSet<StoredType>();
        await foreach (var id in IdsAsync(prefix, others, token).Take(SampledIdsMax).ConfigureAwait(false))
        {
            var read = new ReadPage(Source.Id, Encoding.UTF8.GetBytes(id), 0, long.MaxValue);
            var page = await journal.QueryAsync(read, token).ConfigureAwait(false);
            classes.UnionWith(page.ReadItems().Select(item => StoredValues.OfEvent(item.Bytes).Type));
        }

        return _samples[prefix] = classes;
    }

    private async Task<string?> AskOnceAsync(
        string question, string name, IAsyncEnumerable<string> found, CancellationToken token) =>
        _answers.TryGetValue((question, name), out var known)
            ? known
            : _answers[(question, name)] = await found.FirstOrDefaultAsync(token).ConfigureAwait(false);

    private async ValueTask<bool> HasDecisionsAsync(string id, CancellationToken token) =>
        await journal.QueryAsync(new ReadOutcomes(Encoding.UTF8.GetBytes(id), []), token)
            .ConfigureAwait(false) is { Revision: > 0 };

    private async IAsyncEnumerable<string> IdsAsync(
        string prefix, IEnumerable<string> others, [EnumeratorCancellation] CancellationToken token)
    {
        var naming = new AggregateNaming(prefix, Region: "").Among(others);
        for (var after = 0L; ;)
        {
            var read = new ReadPage(Source.Ids, default, after, long.MaxValue);
            var page = await journal.QueryAsync(read, token).ConfigureAwait(false);
            foreach (var (_, bytes) in page.ReadItems())
                if (Encoding.UTF8.GetString(bytes.Span) is var id && naming.OwnerOf(id) is not null)
                    yield return id;
            if (page.Reached >= page.Head) break;

            after = page.Reached;
        }
    }
}
