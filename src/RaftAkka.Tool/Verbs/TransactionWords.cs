using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Verbs;

/// <summary>Parses the conditions and operations of <c>txn</c>. Words are separated and quoted as in the shell.</summary>
internal static class TransactionWords
{
    public const string Conditions =
        "'exists KEY', 'absent KEY', 'lease KEY = ID', or 'value KEY = VALUE'; instead of value also version, created or modified, "
        + "and instead of = also !=, < or >";

    public const string Operations = "'put KEY VALUE', 'get KEY', 'del KEY', 'list PREFIX' or 'clear PREFIX'";

    public static Condition[] ParseConditions(ArgumentResult result) => ParseEach(result, Conditions, words => words switch
    {
        ["exists", var key] => Condition.Exists(key),
        ["absent", var key] => Condition.Absent(key),
        ["lease", var key, "=", var id] when LeaseId.TryParse(id, out var lease) => Condition.HasLease(key, lease),
        ["value", var key, var sign, var value] when Comparison(sign) is { } comparison =>
            Condition.Compare(key, comparison, Encoding.UTF8.GetBytes(value)),
        [var target, var key, var sign, var number] when Target(target) is { } compared && Comparison(sign) is { } comparison
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var expected) =>
            Condition.Compare(key, compared, comparison, expected),
        _ => null,
    });

    public static Operation[] ParseOperations(ArgumentResult result) => ParseEach(result, Operations, words => words switch
    {
        ["put", var key, var value] => Operation.Put(key, value),
        ["get", var key] => Operation.Get(key),
        ["del", var key] => Operation.Delete(key),
        ["list", var prefix] => Operation.Get(KeyRange.Prefix(prefix)),
        ["clear", var prefix] => Operation.Delete(KeyRange.Prefix(prefix)),
        _ => null,
    });

    private static T[] ParseEach<T>(ArgumentResult result, string expected, Func<string[], T?> parse) where T : class
    {
        var parsed = new List<T>();
        foreach (var token in result.Tokens)
        {
            var (words, error) = ShellLine.Split(token.Value);
            if (error is null && parse([.. words]) is { } part) parsed.Add(part);
            else result.AddError($"invalid '{token.Value}': {error ?? $"expected {expected}"}.");
        }

        return [.. parsed];
    }

    private static ConditionTarget? Target(string word) => word switch
    {
        "version" => ConditionTarget.Version,
        "created" => ConditionTarget.CreateRevision,
        "modified" => ConditionTarget.ModRevision,
        _ => null,
    };

    private static Comparison? Comparison(string sign) => sign switch
    {
        "=" => KeyValue.Data.Comparison.Equal,
        "!=" => KeyValue.Data.Comparison.NotEqual,
        ">" => KeyValue.Data.Comparison.Greater,
        "<" => KeyValue.Data.Comparison.Less,
        _ => null,
    };
}
