using System.Buffers;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>A stored member whose value reaches no field.</summary>
/// <param name="Name">Its name in the bytes.</param>
/// <param name="Json">The bytes from its colon to the end of its value.</param>
/// <param name="Computed">The reader's computed property of that name; null if there is none.</param>
/// <param name="MayBeEntry">Whether it may also be an entry of the writer's extension data.</param>
internal readonly record struct DroppedMember(
    string Name, ReadOnlySequence<byte> Json, Slot? Computed, bool MayBeEntry);

/// <summary>
/// Finds the objects in one value that drop a stored member, and have a new member with another value. The
/// bytes cannot tell that from a rename, which would change the value. So strict data is refused until the
/// type says which it is, and other data gets a warning.
/// </summary>
internal sealed class RenameCheck(StoredValue stored, ValueRole role)
{
    private Dictionary<(Shape Owner, string Dropped), string>? _warnings;

    private bool IsStrict => stored.Trailer.Strictness == Strictness.Strict;

    /// <summary>Checks a finished object, whose <paramref name="missing"/> members were not stored.</summary>
    /// <exception cref="JsonException">A rename may have changed a value of strict data.</exception>
    public void Check(Shape shape, object owner, List<DroppedMember> dropped, Slot[] missing)
    {
        foreach (var one in dropped)
        {
            var added = Array.FindAll(missing, member => IsAdded(member, shape, owner, one));
            if (added is []) continue;

            // After a rollback, this version cannot know that the next one has dropped its member.
            var undeclared = IsStrict ? Array.FindAll(added, member => !stored.Trailer.Lists(member)) : [];
            if (undeclared is not [] && ChangedBy(one, owner, undeclared) is [_, ..] refused)
                throw new JsonException(Describe(shape, one, refused));

            // A state may have millions of such objects, and a comparison may cost an exception.
            var subject = (shape, one.MayBeEntry ? StoredNames.Others : one.Name);
            if (undeclared.Length == added.Length || _warnings?.ContainsKey(subject) == true) continue;
            if (ChangedBy(one, owner, added) is not [_, ..] changed) continue;

            (_warnings ??= [])[subject] =
                $"A {shape.Type.Display()} was read, but a value may have changed. "
                + Describe(shape, one, changed);
        }
    }

    /// <summary>
    /// Whether the writer's type lacked the members of an object that got no stored value. The writer may
    /// instead have left them out, because they were null, private or ignored.
    /// </summary>
    public bool LacksAll(Shape shape, object owner) => !shape.Members.Any(stored.Trailer.Lists)
        && shape.Members.Any(member => !stored.IsPlain || IsAlwaysWritten(member, shape, owner));

    public bool WarnsOf(Shape owner) => _warnings?.Keys.Any(one => one.Owner == owner) == true;

    public void Report(WarnOfType warn)
    {
        if (_warnings is null) return;

        foreach (var ((owner, dropped), text) in _warnings) warn($"{owner.Type.FullName} {dropped}", text);
    }

    private static string Describe(Shape shape, DroppedMember dropped, Slot[] changed) =>
        $"The data has '{dropped.Name}', which {shape.Type.Display()} does not store. It lacks "
        + $"{string.Join(" and ", changed.Select(member => member.Name))}, whose default is another value. "
        + $"If you renamed the member, give it [JsonPropertyName(\"{dropped.Name}\")]. If you dropped one "
        + $"and added the other, keep a property {dropped.Name} with [JsonIgnore].";

    // Plain JSON also lacks members that its writer had. Strict data lists them. In other data, they only
    // count beside a dropped member that an unchanged type would not have written.
    private bool IsAdded(Slot member, Shape shape, object owner, DroppedMember dropped)
    {
        if (member.IsCache || member.Json is { IsExtensionData: true }) return false;
        if (!stored.IsPlain) return true;
        if (IsStrict ? !stored.Trailer.Lists(member) : dropped is { Computed: null, MayBeEntry: false })
            return true;

        return IsAlwaysWritten(member, shape, owner);
    }

    private bool IsAlwaysWritten(Slot member, Shape shape, object owner) =>
        !shape.Construction.Hidden.Contains(member)
        && Ask(() => PlainWriter.Omits(member, owner, role, stored.Trailer.Strictness)) == false;

    private Slot[] ChangedBy(DroppedMember dropped, object owner, Slot[] added)
    {
        if (dropped.Computed is { } computed)
        {
            var isKept = Ask(() => computed.Shows(owner, ValueOf(dropped, computed)));

            // Other data does not say whether its writer computed the property, too.
            if (!IsStrict && (isKept is null || computed.MayDiffer)) return [];
            if (isKept is not null) return isKept.Value ? [] : added;
        }

        return Array.FindAll(added, member => Ask(() => HasValueOf(dropped, member, owner)) != true);
    }

    private bool HasValueOf(DroppedMember dropped, Slot member, object owner)
    {
        if (!ValueDiff.AreSame(ValueOf(dropped, member), member.GetFilled(owner), member.Shape)) return false;

        // The two only seem equal if a member within the value was renamed, too. This check comes second,
        // so that the default limits its depth, and not the data.
        var part = stored with { Json = dropped.Json };
        var within = new RenameCheck(part, role);
        new ValueReader(part, member.Shape, new(role), within).Read(member.Type);
        return within._warnings is null;
    }

    private object? ValueOf(DroppedMember dropped, Slot member) =>
        (stored with { Json = dropped.Json }).ReadBack(member.Shape, member.Type, role);

    // Null if the member's type rejects the value, or if a getter of the application fails.
    private static bool? Ask(Func<bool?> question)
    {
        try
        {
            return question();
        }
        catch (Exception e) when (e is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            return null;
        }
    }
}
