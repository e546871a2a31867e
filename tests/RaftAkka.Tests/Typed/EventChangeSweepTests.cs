using System.Globalization;
using System.Runtime.Serialization;
using RaftAkka.Typed;
using Values = System.Collections.Generic.Dictionary<int, string?>;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// Random pairs of versions of an event class, each in its own assembly and namespace. Each version reads the
/// events of the other, as in a deploy and its rollback. The declarations around the class change, too: the
/// cases of a union, static instances, subtypes and converters.
/// </summary>
public sealed class EventChangeSweepTests(TypedSystem typed) : IClassFixture<TypedSystem>
{
    private const int EventsOfPair = 12;

    [Fact]
    public void Each_event_reads_as_it_was_written_or_is_refused_by_name()
    {
        List<bool> areRead = [];
        foreach (var seed in Enumerable.Range(0, Sweep.Of(1500, part: 25)))
        {
            var author = new EventAuthor(new Random(seed));
            var first = author.First();
            var (old, next) = (Deploy(first, $"Old{seed}"), Deploy(author.Change(first), $"New{seed}"));

            foreach (var (writer, reader) in ((Release, Release)[])[(old, next), (next, old)])
                for (var count = 0; count < EventsOfPair; count++)
                    areRead.Add(Check(writer, reader, author.ValuesOf(writer.Version), seed));
        }

        Assert.InRange(areRead.Average(isRead => isRead ? 1.0 : 0), 0.3, 0.9);
    }

    private static bool Check(Release writer, Release reader, Values written, int seed)
    {
        var value = writer.Compiled.Make(written);
        var (manifest, bytes) = (writer.Serializer.Manifest(value), writer.Serializer.ToBinary(value));
        var story = $"Seed {seed}: {writer.Version} wrote {string.Join(' ', written)} for {reader.Version}";
        Assert.Equal(written, writer.Compiled.Show(writer.Serializer.FromBinary(bytes, manifest)));

        Values read;
        try
        {
            read = reader.Compiled.Show(reader.Serializer.FromBinary(bytes, manifest));
        }
        catch (SerializationException refusal)
        {
            Assert.True(
                Obstacles(writer.Version, reader.Version, written).Any(refusal.Message.Contains),
                $"{story}, which refuses it without naming a cause: {refusal.Message}");
            return false;
        }

        var expected = reader.Version.Members.ToDictionary(
            member => member.Name.Id, member => written.GetValueOrDefault(member.Name.Id, member.Default));
        var lost = writer.Version.Members
            .Where(one => !read.ContainsKey(one.Name.Id) && IsUsed(one, written));
        Assert.True(
            !expected.Except(read).Any() && !lost.Any(), $"{story}, which reads {string.Join(' ', read)}");
        return true;
    }

    // The names of all that keeps the reader's class from holding the event. Without one, it must read it.
    private static IEnumerable<string> Obstacles(EventVersion writer, EventVersion reader, Values written)
    {
        if (writer.Class.Stored != reader.Class.Stored) yield return writer.Class.Stored;

        var hasOwnMember =
            reader.Members.Any(own => writer.Members.All(one => one.Name.Stored != own.Name.Stored));
        foreach (var member in writer.Members)
        {
            var same = Array.Find(reader.Members, one => one.Name.Stored == member.Name.Stored);
            if (same is null && (IsUsed(member, written) || hasOwnMember)) yield return member.Name.Stored;
            if (same is not null && !Holds(same.Kind, written[member.Name.Id])) yield return same.Name.Name;

            var isConverted = writer.HasConverter && member.Kind == MemberKind.Int64;
            if (same is not null && isConverted && !(reader.HasConverter && same.Kind == MemberKind.Int64))
                yield return same.Name.Name;
            if (same is { Kind: MemberKind.Choice } && reader.Twin is not null) yield return same.Name.Name;
        }

        bool Holds(MemberKind kind, string? text) => kind switch
        {
            MemberKind.Int32 =>
                int.TryParse(text, CultureInfo.InvariantCulture, out var small) && $"{small}" == text,
            MemberKind.Int64 =>
                long.TryParse(text, CultureInfo.InvariantCulture, out var large) && $"{large}" == text,
            MemberKind.Color or MemberKind.Choice when text is not null => reader.Colors.Any(
                one => one.Stored == writer.Colors.Single(color => $"{color.Id}" == text).Stored),
            _ => true,
        };
    }

    private static bool IsUsed(VersionedMember member, Values written) =>
        written[member.Name.Id] != member.Default;

    private Release Deploy(EventVersion version, string assembly)
    {
        var compiled = new CompiledEvent(version, assembly);
        var names = new ValueNames(new(compiled.Type.Assembly)
        {
            Converters = version.HasConverter ? [new NegatingConverter()] : [],
        });
        return new(version, compiled, new(typed.System, names));
    }

    private sealed record Release(
        EventVersion Version, CompiledEvent Compiled, TypedValueSerializer Serializer);

    /// <summary>Writes event classes and changes them, as a team does over the years.</summary>
    private sealed class EventAuthor(Random random)
    {
        private const int LastingColor = 0;

        private int _names;

        public EventVersion First() => new(
            Colors: [NewName("Color"), NewName("Color"), NewName("Color")],
            Class: NewName("Event"),
            Style: Pick(Enum.GetValues<ClassStyle>()),
            Members:
            [
                NewMember(MemberKind.Color), NewMember(MemberKind.Choice),
                .. new int[random.Next(1, 4)].Select(_ => NewMember()),
            ])
        {
            Choices = Pick(Enum.GetValues<ChoiceStyle>()),
        };

        public EventVersion Change(EventVersion version)
        {
            for (var left = random.Next(1, 4); left > 0; left--) version = ChangeOnce(version);
            return version.Choices == ChoiceStyle.Subtypes && random.Next(3) == 0
                ? version with { Twin = Pick(version.Colors).Stored }
                : version;
        }

        public Values ValuesOf(EventVersion version) => version.Members.ToDictionary(
            member => member.Name.Id,
            member => random.Next(3) == 0 ? member.Default : member.Kind switch
            {
                MemberKind.Int32 => Pick(["0", "1", "30", "2147483647"]),
                MemberKind.Int64 => Pick(["0", "1", "30", "2147483648"]),
                MemberKind.Text => Pick([null, "", "0", "30", "007", "Äpfel \"rot\"", "a😀"[..2]]),
                MemberKind.Color => $"{Pick(version.Colors).Id}",
                MemberKind.Choice =>
                    Pick(version.Colors) is var color && color.Stored != version.Twin ? $"{color.Id}" : null,
                _ => Pick([null, "", "gift", "gift,gift,rush"]),
            });

        private EventVersion ChangeOnce(EventVersion version)
        {
            var (members, colors) = (version.Members, version.Colors);
            var (member, color) = (Pick(members), Pick(colors));
            return random.Next(14) switch
            {
                0 => version with { Class = Renamed(version.Class) },
                1 => version with { Style = Pick(Enum.GetValues<ClassStyle>()) },
                2 or 3 => version with { Members = Inserted(members, NewMember()) },
                4 when members.Length > 1 => version with { Members = [.. members.Except([member])] },
                5 => With(member with { Name = Renamed(member.Name) }),
                6 => With(member with { Default = DefaultOf(member.Kind) }),
                7 => With(member with { Kind = OtherKind(member.Kind) }),
                8 when color.Id != LastingColor => version with { Colors = [.. colors.Except([color])] },
                9 => version with { Colors = [.. colors.Select(one => one == color ? Renamed(one) : one)] },
                10 => version with { HasConverter = true },
                _ => version with { Colors = Inserted(colors, NewName("Color")) },
            };

            EventVersion With(VersionedMember changed) =>
                version with { Members = [.. members.Select(one => one == member ? changed : one)] };
        }

        private MemberKind OtherKind(MemberKind kind) => kind switch
        {
            MemberKind.Color or MemberKind.Choice => kind,
            MemberKind.List => MemberKind.Array,
            MemberKind.Array => MemberKind.List,
            _ => Pick([MemberKind.Int32, MemberKind.Int64, MemberKind.Text]),
        };

        private string? DefaultOf(MemberKind kind) => kind switch
        {
            MemberKind.Color => $"{LastingColor}",
            MemberKind.List or MemberKind.Array or MemberKind.Choice => null,
            _ => Pick(["0", "1"]),
        };

        private VersionedMember NewMember(MemberKind? wanted = null)
        {
            var kind = wanted ?? Pick(Enum.GetValues<MemberKind>());
            return new(NewName("Member"), kind, DefaultOf(kind));
        }

        // No name is the beginning of another.
        private VersionedName NewName(string kind) => new(_names, $"{kind}{_names++}X");

        private VersionedName Renamed(VersionedName name) =>
            name with { Name = NewName("Renamed").Name, Kept = random.Next(3) == 0 ? null : name.Stored };

        private T[] Inserted<T>(T[] all, T added)
        {
            var at = random.Next(all.Length + 1);
            return [.. all[..at], added, .. all[at..]];
        }

        private T Pick<T>(T[] all) => all[random.Next(all.Length)];
    }
}
