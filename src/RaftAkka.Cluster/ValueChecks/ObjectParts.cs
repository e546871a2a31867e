using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Akka.Actor;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>Lists what an application's object holds: a collection's items, or else its fields.</summary>
internal static class ObjectParts
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, Layout> Layouts = new();

    /// <summary>Whether a value can only be replaced as a whole, like a number, a time or a text.</summary>
    public static bool IsPlain([NotNullWhen(false)] object? value) =>
        value is null or string or IActorRef || LayoutOf(value).IsPlain;

    /// <returns>Null if the parts cannot be read, or if there are more than <c>countMax</c>.</returns>
    public static object?[]? Of(object value, int countMax)
    {
        var layout = LayoutOf(value);
        var parts = layout.IsCollection
            ? ItemsOf((IEnumerable)value, countMax + 1)
            : layout.Fields?.Select(field => field.GetValue(value)).ToArray();
        return parts?.Length <= countMax ? parts : null;
    }

    /// <returns>Null if they cannot be read.</returns>
    private static object?[]? ItemsOf(IEnumerable collection, int countMax)
    {
        try
        {
            return [.. collection.Cast<object?>().Take(countMax)];
        }
        catch (Exception)
        {
            return null;   // Another thread may change a collection that no serializer reads.
        }
    }

    private static Layout LayoutOf(object value) => Layouts.GetOrAdd(value.GetType(), Describe);

    private static Layout Describe(Type type)
    {
        if (type.IsEnum || (type is { IsValueType: true, IsGenericType: false, Namespace: nameof(System) }))
            return new Layout { IsPlain = true };
        if (type.GetInterfaces().Any(IsCollection)) return new Layout { IsCollection = true };

        // Skip lazy sequences, which reading may consume, and the platform's classes, whose fields can reach
        // every object in the process.
        if (type.IsAssignableTo(typeof(IEnumerable)) || type.IsAssignableTo(typeof(Delegate)))
            return new Layout();
        if (!type.IsValueType && IsOfPlatform(type)) return new Layout();

        var fields = new List<FieldInfo>();
        for (var level = type; level == type || !IsOfPlatform(level); level = level.BaseType!)
            fields.AddRange(level.GetFields(OwnFields));
        return new Layout { Fields = [.. fields] };
    }

    private static bool IsCollection(Type contract) =>
        contract == typeof(ICollection)
        || (contract.IsGenericType && contract.GetGenericTypeDefinition() is var open
            && (open == typeof(ICollection<>) || open == typeof(IReadOnlyCollection<>)));

    private static bool IsOfPlatform(Type type) =>
        type.Assembly.GetName().Name?.Split('.')[0] is nameof(System) or nameof(Microsoft) or nameof(Akka);

    private sealed class Layout
    {
        public bool IsPlain { get; init; }

        public bool IsCollection { get; init; }

        /// <summary>Null for a type whose fields are not read.</summary>
        public FieldInfo[]? Fields { get; init; }
    }
}
