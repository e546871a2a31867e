using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Creates an object of a known type from its stored members and items, in either format.</summary>
internal struct CompositeReader(ValueRole role, long storedBytes)
{
    // A reply, or an item of its collections and tuples. Members of the application's types may be replaced.
    private bool _isAtResult = role == ValueRole.Reply;

    // Each item of an array takes some bytes, so a short request cannot ask for much memory.
    private long _itemsLeft = storedBytes;

    /// <summary>The absent members of structs that got another value than in release 0.3.0.</summary>
    public HashSet<(Shape Owner, Slot Member)>? StructDefaults { get; private set; }

    public object Read(
        ref ValueReader reader, Shape shape, string? id, object? made = null, UnionCase? named = null)
    {
        if (shape is { Type.IsAbstract: true, Container: null })
            throw new JsonException(
                $"The subtype of {shape.Type.Display()} is missing. The value's writer did not declare this "
                + "base type, so it stored no name.");
        if (shape is { Container: not null, Members: [] } && reader.Json.Take("Items"))
            return reader.ReadValue(shape, shape.Type)!;

        var comparer = reader.Json.Take(FieldFormat.Comparer) ? ReadComparer(ref reader, shape) : null;
        var lengths = reader.Json.Take(FieldFormat.Lengths) ? ReadLengths(ref reader, shape) : null;

        // The object exists before its parts, which may refer to it.
        var target = made ?? shape.CreateEmpty(comparer, lengths);
        var references = reader.Shared.References;
        if (reader.IsPlain) shape.Contract?.OnDeserializing?.Invoke(target!);
        var isResult = _isAtResult;
        _isAtResult = isResult && shape.Type.IsOfDotNet();
        var (values, dropped, knowsAny) = reader.Members.Read(
            ref reader, reader.Shared.Remember(id, target), shape, isMade: made is not null,
            named?.NumberName);
        if (named is not null && NumberOf(shape, named) is { } number) values.Add((number, named.Number));
        _isAtResult = isResult;
        if (shape.Container is { } container)
            target = shape.Collect(reader.ReadItems(FieldFormat.Items, container.Item), comparer, target);

        var origin = new Origin(
            reader.IsPlain, made is not null, references != reader.Shared.References,
            reader.Stored.Trailer.HasStructMark);
        var added = shape.Construction.Complete(target!, values, reader.Goal, origin);
        NoteStructDefaults(ref reader, shape, target!, added);
        if (reader.IsPlain) shape.Contract?.OnDeserialized?.Invoke(target!);
        else if (shape.HasIgnoredFields) (target as IJsonOnDeserialized)?.OnDeserialized();
        if (dropped is not null)
            reader.Renames?.Check(shape, target!, dropped, shape.Construction.Missing(values));
        if (dropped is not null && isResult && !knowsAny)
            RefuseOtherResult(ref reader, shape, target!, dropped);
        return target!;
    }

    private static object ReadComparer(ref ValueReader reader, Shape shape)
    {
        var name = reader.ReadText();
        return Comparers.Find(name, shape.Container?.ComparerType, reader.Root)
            ?? throw ValueReader.Unknown(shape, "comparer", name);
    }

    private int[] ReadLengths(ref ValueReader reader, Shape shape)
    {
        var lengths = reader.ReadNumbers<int>();
        if (lengths.Length != (shape.Type.IsArray ? shape.Type.GetArrayRank() : 1))
            throw new JsonException($"A {shape.Type.Display()} does not have {lengths.Length} dimensions.");

        _itemsLeft -= lengths.Aggregate(1L, (items, length) => checked(items * (uint)length));
        return _itemsLeft >= 0 ? lengths : throw new JsonException("An array is longer than its bytes.");
    }

    private static Slot? NumberOf(Shape shape, UnionCase named) =>
        Array.Find(shape.Members, member => member.StoredName == named.NumberName);

    // A client skips the unknown members of a newer server. If it knows none, it would get only defaults.
    private static void RefuseOtherResult(
        ref ValueReader reader, Shape shape, object target, List<DroppedMember> dropped)
    {
        var names = dropped.Select(one => one.Name).Except([FieldFormat.Type, FieldFormat.Id]).ToList();
        if (names is [] || shape.Container is not null || reader.Renames?.LacksAll(shape, target) != true)
            return;

        throw new JsonException(
            $"The reply has {string.Join(", ", names)}, but {shape.Type.Display()} has none of these "
            + "members. If the request was a command, it was applied. Give the client the state machine's "
            + "type of result. If you renamed a member, keep its name with [JsonPropertyName].");
    }

    // No release marks the structs of a reply, and no server stores one.
    private void NoteStructDefaults(ref ValueReader reader, Shape shape, object target, Slot[] added)
    {
        if (added is [] || reader.Goal.Role == ValueRole.Reply || !reader.Stored.Trailer.MayBeOfRelease030)
            return;

        // Release 0.3.0 kept what System.Text.Json had made, which runs a constructor without parameters.
        var made = shape.Contract?.CreateObject?.Invoke() ?? shape.Type.Zero()!;
        foreach (var member in added)
            if (!ValueDiff.AreSame(member.Get(target), member.Get(made), member.Shape))
                (StructDefaults ??= []).Add((shape, member));
    }
}
