using System.Reflection;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>
/// An upcaster gets the events that no class reads. So a release that only removes or changes a class can
/// change the result, even if no other code mentions that class.
/// </summary>
internal static class Upcasters
{
    private const int FragmentLengthMin = 2;

    public static IEnumerable<MemberInfo> MethodsOf(Delegate? upcaster) =>
        (upcaster?.GetInvocationList() ?? []).Select(one => one.Method)
            .Where(method => method.DeclaringType is not null);

    /// <summary>Adds the upcaster's code, and the classes that its texts may name.</summary>
    /// <exception cref="UntraceableException">Any class may concern it.</exception>
    public static void AddTo(CodeRoots roots, ApplicationBuild build)
    {
        if (roots.Upcaster is not { Method: var last } upcaster) return;

        foreach (var call in upcaster.GetInvocationList())
        {
            if (call.Method.DeclaringType is null || (call.Method.IsStatic && call.Target is not null))
                throw new UntraceableException(call.Method, "is an upcaster that was made at run time");
            if (call.Target is { } target) roots.Services.Add(new Service(target.GetType(), Creator.Program));
        }

        var walk = new CodeWalk(roots, build);
        walk.Describe(MethodsOf(upcaster));
        if (!walk.Instructions.Any(one => one.Called?.Name == "get_Manifest"))
            throw new UntraceableException(last, "converts events without looking at their Manifest");

        var texts = walk.Instructions.Select(one => one.Literal).OfType<string>().ToHashSet();
        var words = texts.SelectMany(WordsOf).ToHashSet();
        var fragments = words.Intersect(texts).Where(word => word.Length >= FragmentLengthMin).ToList();
        var named = build.OwnTypes.Where(type => !type.IsAbstract && !type.IsGenerated()
            && NamesOf(type).Any(name => words.Contains(name) || fragments.Exists(name.Contains)));
        roots.Members.AddRange(MethodsOf(upcaster));
        roots.Members.AddRange(named.OrderBy(CodeText.NameOf, StringComparer.Ordinal));
    }

    private static string[] NamesOf(Type type) => [type.PlainName(), DerivedTypes.NameOf(type)];

    // Such as those of "Shop.Viewed, Shop".
    private static string[] WordsOf(string text) =>
        string.Concat(text.Select(one => char.IsLetterOrDigit(one) || one == '_' ? one : ' ')).Split(' ');
}
