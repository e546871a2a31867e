using System.Buffers;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>A stored member whose value reaches no field.</summary>
/// <param name="Name">Its name in the bytes.</param>
/// <param name="Json">The bytes from its colon to the end of its value.</param>
/// <param name="Computed">The reader's computed property of that name; null if there is none.</param>
internal readonly record struct DroppedMember(string Name, ReadOnlySequence<byte> Json, Slot? Computed);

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
        var added = Array.FindAll(missing, member => IsAdded(member, owner));
        if (added is []) return;

        foreach (var one in dropped)
        {
            // A state may have millions of such objects, and a comparison may cost an exception.
            if (!IsStrict && _warnings?.ContainsKey((shape, one.Name)) == true) continue;
            if (ChangedBy(one, owner, added) is not [_, ..] changed) continue;

            // After a rollback, this version cannot know that the next one has dropped its member.
            var undeclared = Array.FindAll(changed, member => !stored.Trailer.Ignores(member.Name));
            if (IsStrict && undeclared is not []) throw new JsonException(Describe(shape, one, undeclared));

            (_warnings ??= [])[(shape, one.Name)] =
                $"A {shape.Type.Display()} was read, but a value may have changed. "
                + Describe(shape, one, changed);
        }
    }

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

    // Plain JSON also lacks members that its writer had.
    private bool IsAdded(Slot member, object owner)
    {
        if (member.IsCache) return false;

        return !stored.IsPlain
            || Ask(() => PlainWriter.Omits(member, owner, role, stored.Trailer.Strictness)) == false;
    }

    private Slot[] ChangedBy(DroppedMember dropped, object owner, Slot[] added)
    {
        if (dropped.Computed is { } computed)
        {
            var isKept = Ask(() => computed.Shows(owner, ValueOf(dropped, computed)));

            // Other data does not say whether its writer computed the property, too.
            if (!IsStrict && (isKept is null || computed.MayDiffer)) return [];
            if (isKept is not null) return isKept.Value ? [] : added;
        }

        return Array.FindAll(added, member =>
            Ask(() => ValueDiff.AreSame(ValueOf(dropped, member), member.GetFilled(owner), member.Shape))
            != true);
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
