using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>Answers range queries and pages of prefixes, and pins the revisions of lists.</summary>
internal static class RangeReads
{
    // Reading so many entries takes less time than passing the query to another thread.
    private const int ShortEntriesMax = 64;

    /// <summary>Whether a range has few keys now.</summary>
    public static bool IsSmall(KeyValueState state, KeyRange keys) =>
        keys.IsKey || !state.In(keys).Skip(ShortEntriesMax).Any();

    public static bool IsShort(KeyValueState state, RangeQuery query) =>
        (query.Revision == 0 || query.Revision >= state.Revision)
        && (query is { ReadsAll: false, Limit: <= ShortEntriesMax } || IsSmall(state, query.Keys)
            || state.Creations?.Answers(query) == true);

    /// <summary>Whether a transaction only checks keys and reads from an index, as a waiter's does.</summary>
    public static bool IsIndexed(KeyValueState state, Transaction transaction) =>
        transaction is { Then: [Operation.RangeOperation read], Else: [] }
        && transaction.If.All(condition => condition.Keys.IsKey)
        && state.Creations?.Answers(read.Query) == true;

    /// <summary>Chooses the state that answers a query.</summary>
    /// <param name="state">The store.</param>
    /// <param name="query">The query.</param>
    /// <param name="onView">Whether commands may run before the answer is computed.</param>
    public static Func<ReadOnlyMemory<byte>> Prepare(KeyValueState state, RangeQuery query, bool onView)
    {
        var (current, compacted) = (state.Revision, state.EarliestRevision);
        if (!query.Keys.Fits(EtcdLimits.KeyBytesMax)) return () => Reply.Refused(ReplyStatus.KeyOutOfLimits);
        if (query.Revision > current) return () => Reply.Refused(ReplyStatus.FutureRevision);

        var revision = query.Revision == 0 ? current : query.Revision;
        var isPage = query is { SortBy: RangeSort.Key, CountOnly: false, Keys.IsKey: false }
            && (query.Revision != 0 || MayHaveMore(state, query));
        var pin = isPage ? state.Pins.Use(revision) : null;
        if (pin is null && revision < compacted) return () => Reply.Compacted(compacted);

        var view = pin?.View ?? (isPage || onView ? state.CaptureView(revision) : state);
        var claim = pin?.Claim.Share() ?? view.Claim;
        if (isPage) (pin ??= state.Pins.Add(revision, view)).OnPage(isFirst: query.Revision == 0);
        return EntryClaim.EndAfter(claim, () =>
        {
            if (query is { CountOnly: false, ReadsAll: true }
                && view.CountIn(query.Keys) > KeyValueLimits.ScannedEntriesMax)
                return Reply.Refused(ReplyStatus.TooManyEntries);

            var found = RangeReader.Read(view, query);
            if (!found.HasMore) pin?.OnLastPage();
            return Reply.Range(current, found, query.KeysOnly);
        });
    }

    /// <summary>Reads a page of the keys with a prefix, at the state's revision.</summary>
    public static byte[] List(KeyValueState state, byte[] prefix, byte[] from, uint limit)
    {
        if (Math.Max(prefix.Length, from.Length) > KeyValueLimits.KeyBytesMax)
            return Reply.Refused(ReplyStatus.KeyOutOfLimits);

        // All keys with the prefix come after the prefix itself.
        var first = ByteOrder.Instance.Compare(from, prefix) > 0 ? from : prefix;
        var (page, pageBytes) = (new List<StoredEntry>(), 0);
        limit = Math.Clamp(limit, 1, KeyValueLimits.PageEntriesMax);
        foreach (var entry in state.From(first))
        {
            if (!entry.Key.StartsWith(prefix)) break;

            pageBytes += Reply.BytesInList(entry);
            if (page.Count == limit || (page.Count > 0 && pageBytes > KeyValueLimits.PageBytesMax))
                return Reply.List(state.Revision, page, next: entry.Key);
            page.Add(entry);
        }

        return Reply.List(state.Revision, page, next: []);
    }

    /// <summary>Chooses the state from which the hash of a revision is computed.</summary>
    public static Func<ReadOnlyMemory<byte>> PrepareHash(KeyValueState state, long revision, bool onView)
    {
        var (current, earliest) = (state.Revision, state.EarliestRevision);
        if (revision <= 0) revision = current;
        if (revision > current) return () => Reply.Refused(ReplyStatus.FutureRevision);
        if (revision < earliest) return () => Reply.Compacted(earliest);

        var view = onView ? state.CaptureView(revision) : state;
        var compactedAt = state.Etcd?.CompactedAt ?? EtcdState.NeverCompacted;
        return EntryClaim.EndAfter(
            view.Claim, () => HashCodec.Write(current, StateDigest.OfEntries(view, revision), compactedAt));
    }

    // A capture slows down the next writes, so a range that surely fits into one answer gets none.
    private static bool MayHaveMore(KeyValueState state, RangeQuery query)
    {
        var (left, bytes) = (Math.Min(query.Limit, ShortEntriesMax), 0);
        foreach (var entry in state.In(query.Keys))
            if (--left < 0 || (bytes += entry.Bytes) > KeyValueLimits.PageBytesMax / 2) return true;
        return false;
    }
}
