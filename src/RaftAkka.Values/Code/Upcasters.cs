using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>
/// An upcaster gets the events that no class can deserialize. So a release that only removes or changes a
/// class can change the result, even if no other code mentions that class.
/// </summary>
internal static class Upcasters
{
    private const int FragmentLengthMin = 2;

    /// <summary>Adds the classes that the upcaster's string literals may name.</summary>
    /// <exception cref="UntraceableException">The upcaster may apply to any class.</exception>
    public static void AddTo(CodeRoots roots, ApplicationBuild build)
    {
        if (roots.Upcaster is not { Method: var last } upcaster) return;

        var walk = new CodeWalk(roots, build);
        walk.Describe(upcaster.GetInvocationList().Select(one => one.Method));
        if (!walk.Instructions.Any(one => one.Called?.Name == "get_Manifest"))
            throw new UntraceableException(last, "converts events without looking at their Manifest");
        if (!walk.Instructions.Any(one => one.Called?.Name == "get_Error"))
            throw new UntraceableException(last, "does not throw Error for the events that it does not know");

        var texts = walk.Instructions.Select(one => one.Literal).OfType<string>().ToHashSet();
        var words = texts.SelectMany(WordsOf).ToHashSet();
        var fragments = words.Intersect(texts).Where(word => word.Length >= FragmentLengthMin).ToList();
        var named = build.OwnTypes.Where(type => !type.IsAbstract && !type.IsGenerated()
            && NamesOf(type).Any(name => words.Contains(name) || fragments.Exists(name.Contains)));
        roots.Members.AddRange(named.OrderBy(CodeText.NameOf, StringComparer.Ordinal));
    }

    private static string[] NamesOf(Type type) => [type.PlainName(), DerivedTypes.NameOf(type)];

    // Splits a literal such as "Shop.Viewed, Shop" into its identifiers.
    private static string[] WordsOf(string text) =>
        string.Concat(text.Select(one => char.IsLetterOrDigit(one) || one == '_' ? one : ' ')).Split(' ');
}
