using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor.Setup;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.Shapes;

/// <summary>
/// Each case has three versions of a class. The first is older than the catalog, the second has run, and the
/// third is compared with it. The real serializers say which stored values change their meaning.
/// </summary>
public sealed class ShapeSweepTests
{
    private const int Cases = 80;
    private const int ValuesPerWriter = 3;

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public void The_risks_affect_exactly_the_values_whose_meaning_changes(bool isTyped, int seed)
    {
        var random = new Random(seed);
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new($"Sweep{seed}"), AssemblyBuilderAccess.Run);
        var module = assembly.DefineDynamicModule("Sweep");
        var cases = Enumerable.Range(0, Cases).Select(number => VersionsOf(number, module, random)).ToList();
        var options = new TypedValueOptions(cases[0][0].Type.Assembly, typeof(Was).Assembly)
        {
            Includes = type => type.Assembly.IsDynamic || type.DeclaringType == typeof(Was),
        };
        using var release = new Release(isTyped ? options.ToSetup() : ActorSystemSetup.Empty);

        var verdicts = cases.SelectMany(versions => VerdictsOf(versions, release, isTyped, random)).ToList();

        var faults = verdicts.Where(one => one.IsAffected != one.HasChanged).Select(one => one.Story);
        Assert.True(!faults.Any(), string.Join('\n', faults.Take(3)));
        Assert.InRange(verdicts.Count(one => one.HasChanged), Cases / 2, verdicts.Count - Cases);
    }

    private static Version[] VersionsOf(int number, ModuleBuilder module, Random random)
    {
        var first = GeneratedClass.Any(random).Changed("B1", random).Changed("B2", random);
        var second = first.Changed("C1", random).Changed("C2", random).Changed("C3", random);
        var third = second.Changed("D1", random).Changed("D2", random);
        return [.. new[] { first, second, third }.Select(
            (one, index) => new Version(one, one.Compile(module, $"Case{number}V{index}X")))];
    }

    private static IEnumerable<(bool IsAffected, bool HasChanged, string Story)> VerdictsOf(
        Version[] versions, Release release, bool isTyped, Random random)
    {
        var (ran, today) = (versions[1], versions[2]);

        // Hidden<T> leads to the field form.
        var holder = isTyped && random.Next(2) == 0 ? typeof(Was.Hidden<>) : typeof(Was.Box<>);
        var shapeThatRan = release.ShapeOf(HolderOf(ran));
        var risks = release.Risks(HolderOf(today), [shapeThatRan]);
        foreach (var writer in versions[..2].SelectMany(one => Enumerable.Repeat(one, ValuesPerWriter)))
        {
            var items = Array.CreateInstance(writer.Type, 1);
            items.SetValue(AnyValue(writer.Type, random), 0);
            var value = Activator.CreateInstance(HolderOf(writer), [items])!;
            if (Read(ran) is not { } before || Read(today) is not { } now) continue;

            var stored = release.Write(value, writer.Type.Name, today.Type.Name);
            var affecting = risks.Where(risk => risk.Affects(stored)).ToList();
            if (writer == ran) Assert.All(affecting, risk => Assert.True(risk.MayAffect(shapeThatRan)));

            yield return (
                affecting is not [],
                today.Class.Members.Any(member => HasChanged(member, before, now)),
                $"{Encoding.UTF8.GetString(stored)}: {ran} to {today}: {string.Join(' ', affecting)}");

            object? Read(Version reader)
            {
                try
                {
                    var bytes = release.Write(value, writer.Type.Name, reader.Type.Name);
                    var read = release.Read(HolderOf(reader), bytes);
                    var field = read.GetType().GetRuntimeFields().Single();
                    return ((Array)field.GetValue(read)!).GetValue(0);
                }
                catch (SerializationException)
                {
                    return null;
                }
            }
        }

        Type HolderOf(Version version) => holder.MakeGenericType(version.Type.MakeArrayType());
    }

    // A new member must get the default that its class declares.
    private static bool HasChanged(GeneratedMember member, object before, object now)
    {
        var property = now.GetType().GetProperty(member.Name)!;
        var read = $"{property.GetValue(now)}";
        return before.GetType().GetProperty(member.Name) is { } old
            ? read != $"{old.GetValue(before)}"
            : member.Style == MemberStyle.Parameter || (member.Style != MemberStyle.Property
                && read != $"{GeneratedClass.ValueOf(property.PropertyType, member.Default)}");
    }

    private static object AnyValue(Type type, Random random)
    {
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var property in type.GetProperties().OrderBy(one => one.Name, StringComparer.Ordinal))
            property.SetValue(value, GeneratedClass.ValueOf(property.PropertyType, random.Next(3)));
        return value;
    }

    private sealed record Version(GeneratedClass Class, Type Type)
    {
        public override string ToString() =>
            $"{string.Join(", ", Class.Members.AsEnumerable())} with {string.Join(',', Class.EnumNames)}";
    }
}
