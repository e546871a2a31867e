using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>HOCON names a type with its assembly, and the compiler does not check that text.</summary>
public sealed partial class TypeNameTests
{
    [Theory, InlineData("src"), InlineData("docs")]
    public void Each_type_that_a_text_names_is_found(string folder)
    {
        var names = Checkout.Files(Checkout.PathOf(folder), ".cs", ".conf", ".md")
            .SelectMany(file => QuotedType().Matches(File.ReadAllText(file)))
            .Select(name => name.Value).Distinct().ToList();
        var lost = names.Where(name => Type.GetType(name) is null).ToList();

        Assert.NotEmpty(names);
        Assert.True(lost.Count == 0, $"These names find no type:\n{string.Join('\n', lost)}");
    }

    [GeneratedRegex("""(?<=")RaftAkka(\.\w+)+, ?RaftAkka(\.\w+)*(?=\\?")""")]
    private static partial Regex QuotedType();
}
