namespace RaftAkka.Mutation;

/// <summary>A random choice of mutants, which its seed repeats.</summary>
internal sealed record Sample(int Seed, int Count)
{
    private const int ChunkSize = 50;

    /// <summary>Null if the arguments ask for no sample.</summary>
    public static Sample? From(string[] arguments) => arguments switch
    {
        ["--sample", var size] when int.TryParse(size, out var count) => new(Random.Shared.Next(), count),
        ["--seed", var given, var size]
            when int.TryParse(given, out var seed) && int.TryParse(size, out var count) => new(seed, count),
        _ => null,
    };

    public IEnumerable<Mutant> Draw(IEnumerable<Mutant> candidates, MutantCompiler compiler) =>
        candidates.OrderBy(mutant => mutant.Rank(Seed), StringComparer.Ordinal)
            .Chunk(ChunkSize).SelectMany(compiler.Compiling).Take(Count);

    public override string ToString() => $"--seed {Seed} {Count}";
}
