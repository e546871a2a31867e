using System.Text;
using Newtonsoft.Json;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>A reader records the names of its classes before any of their events may exist.</summary>
public sealed class JsonNameTests
{
    [Theory]
    [InlineData(typeof(Filled))]
    [InlineData(typeof(Pair<Filled, Pair<int, string>>))]
    public void The_name_of_a_class_is_the_one_that_its_events_get(Type type)
    {
        var settings = new JsonSerializerSettings { TypeNameHandling = TypeNameHandling.Objects };

        var json = JsonConvert.SerializeObject(Activator.CreateInstance(type), settings);

        var stored = StoredType.Of(StoredType.Json, "", Encoding.UTF8.GetBytes(json));
        Assert.Equal(stored, StoredType.InJson(type));
    }

    private sealed record Pair<TFirst, TSecond>;
}
