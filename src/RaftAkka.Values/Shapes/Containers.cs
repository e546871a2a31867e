using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>The collections of .NET that come back exactly.</summary>
internal static class Containers
{
    /// <summary>The container of a collection, of a subclass of one, or of an interface of some.</summary>
    public static Container? Of(Type type)
    {
        if (type.IsArray) return new Container(type, type.GetElementType()!, IsOrdered: true);
        if (!type.IsInterface)
        {
            var known = type.WithBases().First(Types.IsOfDotNet);
            return Over(known.GenericTypeArguments).FirstOrDefault(one => one.Type == known);
        }

        var all = Implementing(type);
        if (all.Count == 0) return null;

        // IEnumerable<T> may hold a set, so only some interfaces promise an order.
        var first = all[0];
        return new Container(type, first.Item, all.TrueForAll(one => one.IsOrdered))
        {
            Items = first.Items,
            Build = first.Build ?? ((items, _) => first.Fill(first.CreateEmpty(first.Type, null), items)),
        };
    }

    /// <summary>The types that come back as themselves from a member with this interface.</summary>
    public static IEnumerable<Type> TypesBehind(Type contract, Type item)
    {
        List<Type> others =
        [
            item.MakeArrayType(), typeof(ReadOnlyCollection<>).MakeGenericType(item),
            typeof(ReadOnlySet<>).MakeGenericType(item),
        ];
        if (item.IsMadeFrom(typeof(KeyValuePair<,>)))
            others.Add(typeof(ReadOnlyDictionary<,>).MakeGenericType(item.GenericTypeArguments));
        return Implementing(contract).Select(one => one.Type).Concat(others.Where(contract.IsAssignableFrom));
    }

    /// <summary>Whether the type only shows another collection, which is its one member.</summary>
    public static bool IsWrapper(Type type) =>
        type.IsMadeFrom(typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>), typeof(ReadOnlyDictionary<,>));

    private static List<Container> Implementing(Type contract)
    {
        var all = Over(contract.GenericTypeArguments);
        if (contract.GenericTypeArguments is [var pair] && pair.IsMadeFrom(typeof(KeyValuePair<,>)))
            all = [.. all, .. Over(pair.GenericTypeArguments).Where(one => !one.IsOrdered)];
        return [.. all.Where(one => contract.IsAssignableFrom(one.Type))];
    }

    private static Container[] Over(Type[] arguments)
    {
        if (arguments.Length is not (1 or 2) || arguments.Any(one => one.IsByRefLike)) return [];

        var table = arguments.Length == 1 ? nameof(OfItems) : nameof(OfPairs);
        return (Container[])typeof(Containers).GetMethod(table, BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(arguments).Invoke(null, null)!;
    }

    private static Container[] OfItems<T>()
    {
        return
        [
            Filled<List<T>, T>() with { Copy = all => new List<T>((List<T>)all) },
            Filled<LinkedList<T>, T>(), Filled<Collection<T>, T>(),
            Filled<ObservableCollection<T>, T>(), Hashed(Filled<HashSet<T>, T>()), Filled<SortedSet<T>, T>(),
            Filled<BindingList<T>, T>(), Filled<Queue<T>, T>((queue, item) => queue.Enqueue(item)),
            Filled<ConcurrentQueue<T>, T>((queue, item) => queue.Enqueue(item)),
            Filled<ConcurrentBag<T>, T>((bag, one) => bag.Add(one)) with { IsOrdered = false, Finds = null },
            BottomFirst(Filled<Stack<T>, T>((stack, item) => stack.Push(item))),
            BottomFirst(Filled<ConcurrentStack<T>, T>((stack, item) => stack.Push(item))),
            BottomFirst(Made((items, _) => ImmutableStack.CreateRange(items))),
            Made((items, _) => items.ToImmutableList()),
            Made((items, _) => items.ToImmutableList().ToBuilder()),
            Made((items, _) => items.ToImmutableArray()),
            Made((items, _) => ImmutableQueue.CreateRange(items)),
            Hashed(Made((items, by) => items.ToImmutableHashSet((IEqualityComparer<T>?)by))),
            Hashed(Made((items, by) => items.ToImmutableHashSet((IEqualityComparer<T>?)by).ToBuilder())),
            Hashed(Made((items, by) => items.ToFrozenSet((IEqualityComparer<T>?)by))),
            Made((items, by) => items.ToImmutableSortedSet((IComparer<T>?)by)),
            Made((items, _) => new Memory<T>([.. items])) with { Items = all => ((Memory<T>)all).ToArray() },
            Made((items, _) => new ReadOnlyMemory<T>([.. items]))
                with { Items = all => ((ReadOnlyMemory<T>)all).ToArray() },
        ];

        static Container Made<TAll>(Func<IEnumerable<T>, object?, TAll> build) => Built(build);

        static Container BottomFirst(Container stack) =>
            stack with { Items = all => ((IEnumerable<T>)all).Reverse() };
    }

    private static Container[] OfPairs<TKey, TValue>()
        where TKey : notnull
    {
        return
        [
            Hashed(Filled<Dictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>())
                with { Copy = all => CopyOf((Dictionary<TKey, TValue>)all) },
            Hashed(Filled<ConcurrentDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>()),
            Filled<OrderedDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(),
            Filled<SortedDictionary<TKey, TValue>, KeyValuePair<TKey, TValue>>(),
            Filled<SortedList<TKey, TValue>, KeyValuePair<TKey, TValue>>(),
            Filled<KeyedCollection<TKey, TValue>, TValue>(),
            Hashed(Made((all, by) => all.ToImmutableDictionary((IEqualityComparer<TKey>?)by))),
            Hashed(Made((all, by) => all.ToImmutableDictionary((IEqualityComparer<TKey>?)by).ToBuilder())),
            Hashed(Made((all, by) => all.ToFrozenDictionary((IEqualityComparer<TKey>?)by))),
            Made((all, by) => all.ToImmutableSortedDictionary((IComparer<TKey>?)by)),

            // Items added in the order of the heap stay in place, so equal priorities keep their turn.
            Filled<PriorityQueue<TKey, TValue>, (TKey, TValue)>(
                (queue, item) => queue.Enqueue(item.Item1, item.Item2))
                with { Items = queue => ((PriorityQueue<TKey, TValue>)queue).UnorderedItems },
        ];

        static Container Made<TAll>(Func<IEnumerable<KeyValuePair<TKey, TValue>>, object?, TAll> build) =>
            Built(build);

        static Dictionary<TKey, TValue> CopyOf(Dictionary<TKey, TValue> map) => new(map, map.Comparer);
    }

    private static Container Filled<TAll, T>()
        where TAll : ICollection<T> =>
        Listed<TAll, T>() with { Add = (all, item) => ((ICollection<T>)all).Add(As<T>(item)) };

    private static Container Filled<TAll, T>(Action<TAll, T> add) =>
        Listed<TAll, T>() with { Add = (all, item) => add((TAll)all, As<T>(item)) };

    private static Container Built<TAll, T>(Func<IEnumerable<T>, object?, TAll> build) =>
        Listed<TAll, T>() with { Build = (items, comparer) => build(items.Select(As<T>), comparer)! };

    // The enumerator without a type gives DictionaryEntry for some dictionaries.
    private static Container Listed<TAll, T>() => new(typeof(TAll), typeof(T), IsOrdered: true)
    {
        Items = all => LazySequences.Once((IEnumerable<T>)all).Select(item => (object?)item),
        Finds = (all, item) => ((ICollection<T>)all).Contains(As<T>(item)),
    };

    private static Container Hashed(Container table) => table with { IsOrdered = false };

    private static T As<T>(object? item) => item is null ? default! : (T)item;
}
