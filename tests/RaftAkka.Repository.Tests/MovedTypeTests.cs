using System.IO.Compression;
using System.Reflection;
using System.Text.RegularExpressions;
using Mono.Cecil;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// Programs, settings and messages name a type together with its assembly. So if a type moves to another
/// project, the old one may have to forward it, in its file <c>TypeForwards.cs</c>.
/// </summary>
public sealed partial class MovedTypeTests
{
    [Fact]
    public void A_public_type_or_an_exception_is_found_in_its_released_assembly() => AssertLoad(
        from moved in FindMoved()
        where moved.Type.IsPublic || moved.Type.IsSubclassOf(typeof(Exception))
        select $"{moved.Type.FullName}, {moved.OldAssembly}");

    [Fact]
    public void Each_type_that_the_settings_of_a_release_name_is_found() =>
        AssertLoad(File.ReadLines(Checkout.PathOf("tests/compatibility/type-names.txt")));

    [Theory, InlineData("src"), InlineData("docs")]
    public void Each_type_that_a_text_of_today_names_is_found(string folder) => AssertLoad(
        from file in Checkout.Files(Checkout.PathOf(folder), ".cs", ".conf", ".md")
        from name in QuotedType().Matches(File.ReadAllText(file))
        select name.Value);

    private static IEnumerable<(Type Type, string OldAssembly)> FindMoved()
    {
        var byName = Checkout.ProjectsWithCode.SelectMany(project => Assembly.Load(project).GetTypes())
            .Where(type => type is { IsNested: false, Namespace: not null })
            .ToLookup(type => type.FullName);
        using var release = ZipFile.OpenRead(Checkout.PathOf("tests/compatibility/api.zip"));
        foreach (var file in release.Entries.Where(entry => Path.GetExtension(entry.Name) == ".dll"))
        {
            using var bytes = new MemoryStream();
            using (var packed = file.Open()) packed.CopyTo(bytes);
            bytes.Position = 0;
            using var module = ModuleDefinition.ReadModule(bytes);

            var assembly = module.Assembly.Name.Name;
            var names = module.Types.Select(type => type.FullName)
                .Concat(module.ExportedTypes.Select(forwarded => forwarded.FullName));
            foreach (var name in names)
                if (byName[name].ToList() is [var type] && type.Assembly.GetName().Name != assembly)
                    yield return (type, assembly);
        }
    }

    private static void AssertLoad(IEnumerable<string> names)
    {
        var all = names.Distinct().ToList();
        var lost = all.Where(name => Type.GetType(name) is null).ToList();

        Assert.NotEmpty(all);
        Assert.True(lost.Count == 0, $"These names find no type:\n{string.Join('\n', lost)}");
    }

    [GeneratedRegex("""(?<=")RaftAkka(\.\w+)+, ?RaftAkka(\.\w+)*(?=\\?")""")]
    private static partial Regex QuotedType();
}
