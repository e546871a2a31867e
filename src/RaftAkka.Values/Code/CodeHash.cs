using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>A hash of the code that computes an aggregate's state or a view's rows.</summary>
/// <remarks>
/// A hash that changes needlessly only costs a replay, but one that misses a change gives wrong results. So
/// the whole build is hashed whenever static analysis cannot tell what the code runs or reads.
/// </remarks>
/// <param name="Text">A SHA-256, in hexadecimal digits.</param>
/// <param name="WholeBuildReason">
/// Why the whole build had to be hashed; null if that was not necessary.
/// </param>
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

        // Also hashes the roots, because one build may have several classes or upcasters, of which a setting
        // chooses one.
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

    // The length prefixes separate the lines, and UTF-16 keeps lone surrogates distinct.
    private static string HashOf(List<string> lines)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var line in lines) hash.AppendData(MemoryMarshal.AsBytes($"{line.Length}:{line}".AsSpan()));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
