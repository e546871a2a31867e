using System.Runtime.InteropServices;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Etcd;

/// <summary>
/// Finds the subscriptions that a key concerns. Large numbers of watchers each have a single key, which a
/// hash table finds several times faster than the tree of ranges.
/// </summary>
internal sealed class SubscriptionIndex
{
    private readonly Dictionary<ReadOnlyMemory<byte>, LinkedList<Subscription>> _ofKeys =
        new(RandomizedHash.Instance);

    private readonly RangeIndex<Subscription> _ofRanges = new();

    public Place Add(KeyRange keys, Subscription subscription)
    {
        if (!keys.IsKey) return new(keys, OfKey: null, _ofRanges.Add(keys, subscription));

        ref var ofKey = ref CollectionsMarshal.GetValueRefOrAddDefault(_ofKeys, keys.First, out _);
        return new(keys, (ofKey ??= []).AddLast(subscription), OfRange: null);
    }

    public void Remove(Place place)
    {
        if (place.OfRange is { } range) _ofRanges.Remove(range);
        else if (place.OfKey!.List is { Count: > 1 } others) others.Remove(place.OfKey);
        else _ofKeys.Remove(place.Keys.First);
    }

    /// <summary>Adds the subscriptions whose keys include a key to a list.</summary>
    public void Find(ReadOnlyMemory<byte> key, List<Subscription> found)
    {
        if (_ofKeys.Count > 0 && _ofKeys.TryGetValue(key, out var ofKey)) found.AddRange(ofKey);
        _ofRanges.Find(key.Span, found);
    }

    public List<Subscription> All()
    {
        var all = _ofKeys.Values.SelectMany(ofKey => ofKey).ToList();
        _ofRanges.FindAll(all);
        return all;
    }

    /// <summary>Where a subscription is: in one of the two.</summary>
    internal readonly record struct Place(
        KeyRange Keys, LinkedListNode<Subscription>? OfKey, RangeIndex<Subscription>.Node? OfRange);
}
