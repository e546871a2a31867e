using System.Text.Json;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Results in a log, and as the answer of an endpoint.</summary>
public sealed class PrintedResultsTests
{
    private static readonly KeyValueEntry Entry = new("a"u8.ToArray(), "secret"u8.ToArray(), new KeyVersion(1, 2, 2));

    private static readonly TransactionResult Nested = new(true, 2,
    [
        new PutResult(Entry.KeyVersion), new DeleteRangeResult(3), new TransactionResult(false, 2, [new RangeResult(2, [Entry], 1, false)]),
    ]);

    public static TheoryData<object, string> Results => new()
    {
        { Nested, "Entries = [a: 6 bytes, revision 2, version 2]" },
        { new KeyValuePage(2, [.. Enumerable.Repeat(Entry, 12)], Entry.Key), "version 2; 2 more], Next = a" },
        { new RevisionChanges(2, [new KeyValueChange(ChangeKind.Put, Entry)]), "Kind = Put, Entry = a: 6 bytes" },
        { new CompareAndSwapResult(false, 2, Entry.KeyVersion, Entry.Value), "Swapped = False" },
        { new LeaseDetails(new LeaseInfo(new LeaseId(1), default, default, 1), [Entry.Key], false), "Keys = [a]" },
    };

    [Theory, MemberData(nameof(Results), DisableDiscoveryEnumeration = true)]
    public void A_result_prints_its_content_without_values(object result, string content)
    {
        Assert.Contains(content, $"{result}");
        Assert.DoesNotMatch("secret|System|`", $"{result}");
    }

    [Fact]
    public void Json_has_the_result_of_each_operation()
    {
        var results = JsonSerializer.SerializeToNode(Nested, JsonSerializerOptions.Web)!["results"]!;

        Assert.Equal(2, (int?)results[0]?["keyVersion"]?["version"]);
        Assert.Equal("""{"$type":"delete","deleted":3}""", results[1]!.ToJsonString());
        Assert.Equal("secret", (string?)results[2]?["results"]?[0]?["entries"]?[0]?["valueText"]);
    }

    [Fact]
    public void A_lease_id_is_a_string_in_json()
    {
        Assert.Equal("\"7fffffffffffffff\"", JsonSerializer.Serialize(new LeaseId(long.MaxValue)));
        Assert.Equal(new LeaseId(255), JsonSerializer.Deserialize<LeaseId>("\"ff\""));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<LeaseId>("\"lease\""));
    }
}
