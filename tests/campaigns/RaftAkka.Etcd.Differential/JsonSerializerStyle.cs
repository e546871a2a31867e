using System.Collections;
using System.Globalization;
using Google.Protobuf.Reflection;

namespace RaftAkka.Etcd.Differential;

/// <summary>Writes requests with a random choice of the habits of real JSON serializers.</summary>
internal sealed class JsonSerializerStyle(Random random)
{
    private readonly bool _usesCamelCase = random.Next(2) == 0;
    private readonly bool _numbersEnums = random.Next(2) == 0;
    private readonly bool _addsUnknownField = random.Next(4) == 0;
    private readonly string _space = random.GetItems(["", "", " ", "\r\n\t"], 1)[0];
    private readonly int _defaults = random.Next(3);
    private readonly int _integers = random.Next(8);
    private readonly int _bytes = random.Next(10);

    public string Write(IMessage message)
    {
        var members = new List<string>();
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            if (Member(message, field) is { } value)
                members.Add($"\"{(_usesCamelCase ? field.JsonName : field.Name)}\":{_space}{value}");
        }

        if (_addsUnknownField) members.Add("""  "unknown":{"key":[1e999,null,{"lease":1}]}""");
        return $"{{{_space}{string.Join($",{_space}", members.OrderBy(_ => random.Next()))}}}";
    }

    // A default is left out, null, or written. etcd 3.4 may take a null in a oneof for the chosen member.
    private string? Member(IMessage message, FieldDescriptor field)
    {
        var value = field.Accessor.GetValue(message);
        if (field.ContainingOneof is not null)
            return field.Accessor.HasValue(message) ? Write(field, value) : null;

        var isDefault = value is false or 0L or ByteString { IsEmpty: true } or IList { Count: 0 };
        return !isDefault || _defaults == 0 ? Write(field, value) : _defaults == 1 ? "null" : null;
    }

    private string Write(FieldDescriptor field, object value) => value switch
    {
        IMessage message => Write(message),
        IList items => $"[{string.Join(',', items.Cast<object>().Select(item => Write(field, item)))}]",
        ByteString bytes => Write(bytes),
        bool flag => flag ? "true" : "false",
        long number => Write(number),
        _ => !_numbersEnums && field.EnumType.FindValueByNumber((int)value) is { } named
            ? $"\"{named.Name}\""
            : $"{(int)value}",
    };

    private string Write(long number) => _integers switch
    {
        0 when number is > int.MinValue and < int.MaxValue => $"{number}.0",
        1 when number is > int.MinValue and < int.MaxValue =>
            ((double)number).ToString("0.0#########E0", CultureInfo.InvariantCulture),
        < 5 => $"{number}",
        _ => $"\"{number}\"",
    };

    private string Write(ByteString bytes) => _bytes switch
    {
        0 when bytes.Length < 10_000 => $"[{string.Join(',', bytes)}]",
        1 => $"\"{System.Buffers.Text.Base64Url.EncodeToString(bytes.Span)}\"",
        2 => $"\"{bytes.ToBase64().TrimEnd('=')}\"",
        3 => $"\"{string.Concat(bytes.ToBase64().Chunk(60).Select(line => $"{new string(line)}\\n"))}\"",
        4 when bytes.Length < 10_000 =>
            $"\"{bytes.ToBase64().Replace("/", "\\/").Replace("+", "\\u002B").Replace("=", "\\u003d")}\"",
        _ => $"\"{bytes.ToBase64()}\"",
    };
}
