using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Matches stored members with those of today's type, and reads, drops or refuses each.</summary>
internal struct MemberReader(bool marksUnused)
{
    private bool _hasMarks = marksUnused;
    private (Shape Owner, Slot Member)? _at;

    /// <summary>The member that is being read, or at which the read has failed.</summary>
    public readonly string? Path => _at is var (owner, at) ? $"{owner.Type.Display()}.{at.Name}" : null;

    public (List<(Slot Member, object? Value)> Values, List<DroppedMember>? Dropped, bool KnowsAny)
        Read(ref ValueReader reader, object? target, Shape shape, bool isMade, string? skipped)
    {
        var (values, outer) = (new List<(Slot Member, object? Value)>(shape.Members.Length), _at);
        var names = reader.IsPlain ? shape.Construction.PlainNames : shape.Construction.Names;
        JsonObject? others = null;
        List<DroppedMember>? dropped = null;
        var knowsAny = false;
        while (reader.Json.TokenType == JsonTokenType.PropertyName
            && (reader.IsPlain || !reader.Json.IsAt(FieldFormat.Items)))
        {
            var colon = reader.Json.Position;
            var (name, isUnused) = ReadName(ref reader);
            if (name == skipped)
            {
                reader.Json.Skip();
                reader.Json.Read();
                continue;
            }

            var isKnown = names.TryGetValue(name, out var member);

            // A writer with both spellings had two members, and this version has only one of them.
            if (!isKnown && reader.HasPresentRules && StoredNames.InOtherCapitals(names, name) is { } known
                && !values.Exists(one => one.Member.Holder == names[known]?.Holder)
                    && !FollowsAgain(ref reader, name))
                isKnown = names.TryGetValue(known, out member);

            knowsAny = knowsAny || isKnown || StoredNames.InOtherCapitals(names, name) is not null;
            var isNew = member is not null && !values.Exists(one => one.Member == member);
            var isFilled = isNew && isMade && member!.IsFilled
                && (reader.Goal.Role == ValueRole.State || member.Json?.ObjectCreationHandling is not null);
            var kept = isFilled ? member!.Emptied(target!) : null;
            var isNoData = member is null ? isKnown : member.IsComputed
                && (isUnused || reader.Goal.Role == ValueRole.Reply || (member.MayDiffer && !_hasMarks));
            if (kept is not null || (isNew && !isNoData && (member!.IsChecked || !member.IsComputed)))
            {
                _at = (shape, member!);
                var value = reader.ReadValue(member!.Shape, member.Type, kept);
                if (!member.IsSurrogate) member.Set!(target!, value);
                if (!isNoData) values.Add((member, value));
                _at = outer;
                continue;
            }

            var isExtension = !isKnown && names.ContainsKey(StoredNames.Others);
            if (isExtension) (others ??= [])[name] = JsonNode.Parse(ref reader.Json);
            else if (isNoData || isUnused || reader.Goal.SkipsUnknownMembers) reader.Json.Skip();
            else throw ValueReader.Unknown(shape, isNew ? "field or setter for the stored" : "member", name);

            // Only a member of the writer's type is marked as unused, and no entry of its extension data.
            var mayBeEntry =
                isExtension && !isUnused && reader.Stored.Trailer.Strictness == Strictness.Lenient;
            var isDropped = !isKnown || member is { IsComputed: true };
            if (isDropped && reader.Stored.Json.Slice(colon, reader.Json.Position) is var json
                && !WasNoMember(ref reader, json))
                (dropped ??= []).Add(new(name, json, member, mayBeEntry));
            reader.Json.Read();
        }

        if (others is not null && names[StoredNames.Others] is { } rest)
            values.Add((rest, others.Deserialize(rest.Type, reader.Root.Catalog.Options)));
        return (values, dropped, knowsAny || others is not null);
    }

    // Strict data marks computed properties and extension data with a space behind the colon.
    private static bool WasNoMember(ref ValueReader reader, ReadOnlySequence<byte> json) =>
        reader.Stored.Trailer.Strictness == Strictness.Strict
            && new SequenceReader<byte>(json).IsNext((byte)' ');

    // Whether a later member of the object has this name in any spelling. The reader does not move.
    private static bool FollowsAgain(ref ValueReader reader, string name)
    {
        var ahead = reader.Json;
        for (ahead.Skip(); ahead.Read() && ahead.TokenType == JsonTokenType.PropertyName; ahead.Skip())
            if (Construction.AreAlike(ahead.GetString()!.TrimEnd(FieldFormat.Unused), name)) return true;
        return false;
    }

    // Plain JSON marks an unused property with a space before the colon: see PlainWriter.
    private (string Name, bool IsUnused) ReadName(ref ValueReader reader)
    {
        var length =
            reader.Json.HasValueSequence ? reader.Json.ValueSequence.Length : reader.Json.ValueSpan.Length;
        var isSpaced = reader.Json.BytesConsumed - reader.Json.TokenStartIndex > length + "\"\":".Length;
        var name = reader.ReadText();
        _hasMarks |= isSpaced;
        return reader.IsPlain ? (name, isSpaced)
            : (name.TrimEnd(FieldFormat.Unused), name.EndsWith(FieldFormat.Unused));
    }
}
