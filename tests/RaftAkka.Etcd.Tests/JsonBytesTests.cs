using System.Text;
using System.Text.Json;
using RaftAkka.Etcd.Http;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Tests;

public sealed class JsonBytesTests
{
    [Theory]
    [InlineData("YQ==", "a"), InlineData("YR==", "a"), InlineData("Yf", "a")]
    [InlineData("YWI=", "ab"), InlineData("YWL=", "ab"), InlineData("YWJj", "abc"), InlineData("", "")]
    public void The_unused_bits_of_base64_are_ignored_as_by_etcd(string encoded, string expected) =>
        Assert.Equal(expected, ValueOf(encoded));

    [Theory, InlineData("="), InlineData("=="), InlineData("Y==="), InlineData("Y!=="), InlineData("YR=")]
    public void Other_mistakes_are_refused(string encoded) =>
        Assert.Throws<JsonException>(() => ValueOf(encoded));

    private static string ValueOf(string encoded)
    {
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes($$"""{"value":"{{encoded}}"}"""));
        json.Read();
        return ((PutRequest)JsonMessages.Read(ref json, PutRequest.Descriptor, () => { })).Value
            .ToStringUtf8();
    }
}
