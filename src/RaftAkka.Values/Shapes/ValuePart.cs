using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>A value, or an object within it, with the shape by which it is stored.</summary>
internal sealed record ValuePart(object Value, Shape Shape)
{
    private static readonly EqualityComparer<ValuePart> ByReference = EqualityComparer<ValuePart>.Create(
        (a, b) => a!.Value == b!.Value && a.Shape == b.Shape, part => RuntimeHelpers.GetHashCode(part.Value));

    /// <summary>The name of the static instance that this is stored as; null if it is none.</summary>
    public string? StaticName => Shape.HasListedWriter || Shape.Union is not null
        ? null
        : Shape.Statics.ConstantName(Value) ?? (Shape.Statics.NameOf(Value) is [_, ..] name ? name : null);

    /// <returns>Null if the value is stored as null.</returns>
    public static ValuePart? Of(object? value, Shape declared) => declared.Normalize(value) is { } held
        ? new(held, declared.HasListedWriter ? declared : declared.Of(held))
        : null;

    /// <summary>This part and those within it, each once. What a converter writes has no parts.</summary>
    public IEnumerable<ValuePart> Walk() =>
        Types.Walk([this], part => part.Shape.HasListedWriter ? [] : part.Children(), ByReference);

    private IEnumerable<ValuePart> Children()
    {
        var members = Shape.Members.Select(member => Of(member.Get(Value), member.Shape));
        var items = Shape.Container is null ? [] : Shape.ItemsOf(Value).Select(item => Of(item, Shape.Item));
        return members.Concat(items).OfType<ValuePart>();
    }
}
