using System.Buffers;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Reports that a value was read, but that a change of its type may have changed it.</summary>
/// <param name="subject">The member. It is the same for all values with this problem.</param>
/// <param name="text">The message for the user.</param>
internal delegate void WarnOfType(string subject, string text);

/// <summary>The bytes of one value, with what they say about their format and their writer.</summary>
internal readonly record struct StoredValue(ReadOnlySequence<byte> Json, bool IsPlain, Trailer Trailer)
{
    public static StoredValue Of(ReadOnlySequence<byte> bytes, ValueRole role)
    {
        if (role != ValueRole.Request && bytes.FirstSpan.StartsWith(Preamble.Mark))
            bytes = Preamble.FieldsOf(bytes);

        var isPlain = !bytes.FirstSpan.StartsWith(FieldFormat.Mark);
        return new(isPlain ? bytes : bytes.Slice(FieldFormat.Mark.Length), isPlain, new Trailer(bytes));
    }

    /// <summary>Reads by the present rules alone, without a check for renamed members.</summary>
    public object? ReadBack(Shape shape, Type type, ValueRole role) =>
        new ValueReader(this, shape, new(role), renames: null).Read(type);

    /// <summary>Reads what any release has written with any version of the type.</summary>
    /// <remarks>
    /// Most values of releases 0.3.0 and 0.4.0 have the same bytes. So the present rules, which read all
    /// that 0.4.0 read, come first, and those of 0.3.0 apply to what they refuse.
    /// </remarks>
    public object? Read(Shape shape, Type type, ReadGoal reading, WarnOfType warn)
    {
        var renames = new RenameCheck(this, reading.Role);
        var reader = new ValueReader(this, shape, reading, renames);
        try
        {
            var value = reader.Read(type);
            renames.Report(warn);
            if (reader.StructDefaults is { } defaults) Report(defaults, renames, warn);
            foreach (var text in reader.CaseWarnings ?? Enumerable.Empty<string>()) warn(subject: text, text);
            return value;
        }
        catch (JsonException refusal) when (Trailer.MayBeOfRelease030)
        {
            if (!TryReadAsRelease030(shape, type, reading, warn, out var value)) throw;

            warn(
                reader.Path ?? type.Display(),
                $"A {type.Display()} was read by the rules of RaftAkka 0.3.0, which may have changed a "
                + $"value. The present rules refuse it: {refusal.Message} Check that you meant this change "
                + "of the type. If not, undo it before the next snapshot.");
            return value;
        }
    }

    // Release 0.3.0 left these members zero, and 0.4.0 gave them their defaults in the same bytes. No
    // value agrees with both, so a member gets the one that its type declares.
    private static void Report(
        HashSet<(Shape Owner, Slot Member)> structDefaults, RenameCheck renames, WarnOfType warn)
    {
        foreach (var (owner, member) in structDefaults.Where(one => !renames.WarnsOf(one.Owner)))
        {
            warn(
                $"{owner.Type.FullName} {member.Name}",
                $"{owner.Type.Display()}.{member.Name} is not in the stored data, and got its default. "
                + "RaftAkka 0.3.0 left it zero or null, so a server that read this data with 0.3.0 may have "
                + "another state. To keep zero or null, remove the default before the next snapshot.");
        }
    }

    private bool TryReadAsRelease030(
        Shape shape, Type type, ReadGoal reading, WarnOfType warn, out object? value)
    {
        var renames = new RenameCheck(this, reading.Role);
        var released = reading with { Rules = ReadRules.Release030 };
        try
        {
            value = new ValueReader(this, shape, released, renames).Read(type);
        }
        catch (JsonException)
        {
            value = null;
            return false;
        }

        renames.Report(warn);
        return true;
    }
}
