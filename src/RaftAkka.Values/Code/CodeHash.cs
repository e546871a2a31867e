using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>Identifies the code behind a state or a row.</summary>
/// <remarks>
/// A needless difference costs a replay, and a missed one gives a wrong result. So the whole build counts
/// wherever the code does not show what it runs or reads.
/// </remarks>
/// <param name="Text">A SHA-256, in hexadecimal digits.</param>
/// <param name="WholeBuildReason">Says where the code makes the whole build count; null if nowhere.</param>
internal sealed record CodeHash(string Text, string? WholeBuildReason)
{
    public static CodeHash Of(CodeRoots roots)
    {
        roots.Add(roots.Upcaster);
        List<MemberInfo> members = [.. roots.Members];
        var build = new ApplicationBuild(roots.Assemblies, members.SelectMany(AssembliesOf));
        if (roots.WholeBuildReason is { } known) return OfWholeBuild(known);

        try
        {
            Upcasters.AddTo(roots, build);
            var walk = new CodeWalk(roots, build);
            return new(HashOf([.. roots.Settings, .. walk.Describe(roots.Members)]), WholeBuildReason: null);
        }
        catch (Exception e) when (e is UntraceableException or (SystemException and not OutOfMemoryException))
        {
            return OfWholeBuild(
                e is UntraceableException ? e.Message : $"its code cannot be read: {e.Message.TrimEnd('.')}");
        }

        // One build may have several classes or upcasters, of which a setting chooses.
        CodeHash OfWholeBuild(string reason)
        {
            var chosen = members.Select(one => $"{CodeText.NameOf(one)} {one.MetadataToken}");
            return new(
                HashOf([.. roots.Settings, .. chosen, .. ApplicationBuild.VersionsOf(build.Assemblies)]),
                reason);
        }
    }

    private static IEnumerable<Assembly> AssembliesOf(MemberInfo member) => member is Type type
        ? Types.Walk([type], one => one.GenericTypeArguments).Select(one => one.Assembly)
        : [member.Module.Assembly];

    // The lengths keep the lines apart, and UTF-16 keeps lone surrogates apart.
    private static string HashOf(List<string> lines)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var line in lines) hash.AppendData(MemoryMarshal.AsBytes($"{line.Length}:{line}".AsSpan()));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
