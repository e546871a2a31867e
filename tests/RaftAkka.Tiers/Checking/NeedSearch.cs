using System.Collections.Concurrent;
using System.Reflection;
using Xunit;

namespace RaftAkka.Tiers.Checking;

/// <summary>A need of a test, and the shortest chain of calls that shows it.</summary>
internal sealed record Use(Need Need, string Path);

/// <summary>
/// Follows the calls of a test to the <see cref="Resources"/>. It reads the compiled code, so its verdict is
/// the same in each run, whichever branches and threads the test takes.
/// </summary>
internal static class NeedSearch
{
    private static readonly Need[] Detectable =
        [Need.RealTime, Need.Sockets, Need.Processes, Need.Machine];

    private static readonly ConcurrentDictionary<MethodBase, (Need Own, Need Exempt)> Facts = new();

    public static IEnumerable<Use> UsesOf(MethodInfo test)
    {
        var testClass = test.ReflectedType!;
        var created = FixturesOf(testClass).Prepend(testClass);
        MethodBase[] starts = [test, .. created.SelectMany(CallGraph.ConstructorsOf)];
        return Detectable.Select(need => Find(need, starts)).OfType<Use>();
    }

    // A class gets the fixtures of its collection as arguments of its constructor.
    private static IEnumerable<Type> FixturesOf(Type testClass) => testClass.GetInterfaces()
        .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IClassFixture<>))
        .Select(face => face.GenericTypeArguments[0])
        .Concat(testClass.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters()).Select(given => given.ParameterType));

    private static Use? Find(Need need, MethodBase[] starts)
    {
        var callers = starts.Distinct().ToDictionary(start => start, MethodBase? (_) => null);
        var pending = new Queue<MethodBase>(callers.Keys);
        while (pending.TryDequeue(out var method))
        {
            var (own, exempt) = Facts.GetOrAdd(method, FactsOf);
            if (own.HasFlag(need)) return new Use(need, PathTo(method, callers));
            if (exempt.HasFlag(need) || !CallGraph.IsTestCode(method.DeclaringType)) continue;

            foreach (var callee in CallGraph.CalledBy(method))
            {
                if (callers.TryAdd(callee, method)) pending.Enqueue(callee);
            }
        }

        return null;
    }

    private static (Need Own, Need Exempt) FactsOf(MethodBase method)
    {
        if (!CallGraph.IsTestCode(method.DeclaringType)) return (Resources.NeedsOf(method), Need.None);

        var owner = method.DeclaringType!;
        var exemption = method.GetCustomAttribute<ExemptAttribute>()
            ?? owner.GetCustomAttribute<ExemptAttribute>(inherit: false);

        // The needs of a class of tests say nothing about a helper that it lends to other classes.
        var hasTests = owner.GetMethods().Any(member => member.IsDefined(typeof(FactAttribute)));
        var own = NeedsAttribute.Of(method) | (hasTests ? Need.None : NeedsAttribute.Of(owner));
        return (own, exemption?.Needs ?? Need.None);
    }

    private static string PathTo(MethodBase resource, Dictionary<MethodBase, MethodBase?> callers)
    {
        var path = new Stack<string>();
        for (var method = resource; method is not null; method = callers[method])
        {
            // The compiler's types for lambdas and async methods would only confuse.
            var owner = method.DeclaringType!.Name;
            if (!owner.StartsWith('<')) path.Push($"{owner}.{method.Name}");
        }

        return string.Join(" -> ", path);
    }
}
