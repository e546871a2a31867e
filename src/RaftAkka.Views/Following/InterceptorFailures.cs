using System.Diagnostics;
using System.Reflection;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Views.Following;

/// <summary>Names the application's interceptor in its failure, which EF Core passes on as it is.</summary>
/// <param name="interceptors">The classes of the interceptors that the view's context adds.</param>
internal sealed class InterceptorFailures(IReadOnlyList<Type> interceptors)
{
    private static readonly Assembly[] EfCore =
        [typeof(IInterceptor).Assembly, typeof(IDbConnectionInterceptor).Assembly];

    /// <returns>The same error if it has not come through an interceptor.</returns>
    public Exception Name(Exception error)
    {
        if (FindSources(error) is not [_, ..] sources) return error;

        return new InvalidOperationException(
            $"The interceptor {string.Join(" or ", sources.Select(source => source.Name))} has thrown "
            + $"{ProjectionText.Of(error)}. A context's interceptors also run for the view's handler and for "
            + "checks of its file, outside any request. Let the interceptor succeed there.", error);
    }

    // The compiler moves an asynchronous method or a lambda into a nested class.
    private static IEnumerable<Type> ClassesInTraceOf(Exception error)
    {
        for (var next = error; next is not null; next = next.InnerException)
            foreach (var frame in new StackTrace(next).GetFrames())
                for (var type = frame.GetMethod()?.DeclaringType; type is not null; type = type.DeclaringType)
                    yield return type;
    }

    private List<Type> FindSources(Exception error)
    {
        var classes = ClassesInTraceOf(error).Where(typeof(IInterceptor).IsAssignableFrom).ToList();
        var named = interceptors.Where(one => classes.Exists(one.IsAssignableTo)).ToList();
        if (named.Count > 0) return named;

        // The interceptor of another context has thrown.
        if (!classes.TrueForAll(type => EfCore.Contains(type.Assembly))) return [];

        // An interceptor that returns a failed task is not in the trace, but EF Core's chain of its kind is.
        var kinds = classes.SelectMany(chain => chain.GetInterfaces()).Except([typeof(IInterceptor)]);
        return [.. interceptors.Where(one => kinds.Any(one.IsAssignableTo))];
    }
}
