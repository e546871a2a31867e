using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Discovers another aggregate's handlers for a unit test, which lacks that aggregate's services.
/// </summary>
internal static class HandlerSamples
{
    private static readonly ConcurrentDictionary<Type, Handlers?> ByClass = new();

    /// <returns>Null if the constructor uses a service, because its handlers may depend on that.</returns>
    public static Handlers? Of(Type aggregate) => ByClass.GetOrAdd(aggregate, Create);

    private static Handlers? Create(Type aggregate)
    {
        if (aggregate.IsAbstract || aggregate.GetConstructors() is not [var constructor]) return null;

        // A value-type or optional parameter is a setting, which may determine which handlers are added.
        if (constructor.GetParameters().Any(one => one.ParameterType.IsValueType || one.HasDefaultValue))
            return null;

        try
        {
            object?[] services = [.. constructor.GetParameters().Select(one => StandIn(one.ParameterType))];
            return ((Aggregate)constructor.Invoke(services)).Handlers;
        }
        catch (Exception e) when (e is TargetInvocationException or TypeLoadException or ArgumentException)
        {
            return null;
        }
    }

    private static object? StandIn(Type service) =>
        service.IsInterface ? DispatchProxy.Create(service, typeof(MissingService)) : null;

    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    [SuppressMessage("Performance", "CA1812", Justification = "DispatchProxy creates it.")]
    private class MissingService : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            throw new NotSupportedException("A unit test has no services for the recipient of a message.");
    }
}
