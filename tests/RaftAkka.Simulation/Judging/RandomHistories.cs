using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Judging;

/// <summary>Arbitrary histories of one key and few values. About half of them are legal.</summary>
internal sealed class RandomHistories(int seed, string?[] values)
{
    // Histories must not depend on the machine: a seeded Random is the same sequence everywhere.
    private readonly Random random = new(seed);

    public List<KeyOperation> Next(int operations, int time)
    {
        var history = new List<KeyOperation>();
        for (var process = 0; process < operations; process++) history.Add(NextOperation(process, time));
        return history;
    }

    private KeyOperation NextOperation(int process, int time)
    {
        var call = random.Next(time);
        var @return = call + random.Next(time / 2);
        var operation = random.Next(8) switch
        {
            0 or 1 or 2 => KeyOperation.Get(process, "k", AnyValue(), call, @return),
            3 => KeyOperation.Append(process, "k", AnyText(), call, @return),
            4 => KeyOperation.Delete(process, "k", call, @return),
            5 => KeyOperation.Put(process, "k", AnyText(), call, @return),
            _ => KeyOperation.Cas(process, "k", AnyValue(), AnyText(), random.Next(2) == 0, call, @return),
        };
        return random.Next(10) switch
        {
            0 => operation.Refused(),
            1 or 2 or 3 => operation.WithoutAnswer(),
            _ => operation,
        };
    }

    private string? AnyValue() => values[random.Next(values.Length)];

    private string AnyText() => AnyValue() ?? "a";
}
