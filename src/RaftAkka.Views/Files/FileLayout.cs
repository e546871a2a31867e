using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Views.Files;

/// <summary>One index of a model, or of a file.</summary>
internal sealed record ViewIndex
{
    /// <param name="name">Its name.</param>
    /// <param name="sql">Its <c>CREATE INDEX</c>, as EF Core writes it or as SQLite stores it.</param>
    public ViewIndex(string name, string sql) =>
        (Name, Sql) = (name, sql.TrimEnd(';', '\r', '\n'));

    public string Name { get; }

    public string Sql { get; }

    public string QuotedName => SqliteText.Quote(Name);

    /// <summary>The table, columns and filter of a unique index; null for another one.</summary>
    public string? Constraint => $"CREATE UNIQUE INDEX {QuotedName}" is var head
        && Sql.StartsWith(head, StringComparison.Ordinal)
            ? Sql[head.Length..]
            : null;
}

/// <summary>One thing that decides the rows of a view.</summary>
/// <param name="name">What the log calls it.</param>
/// <param name="lines">Its present state.</param>
internal sealed class LayoutPart(string name, IEnumerable<string> lines)
{
    public string Name => name;

    public string Hash { get; } = HashOf(lines);

    public static string HashOf(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))), 0, 8);

    public override string ToString() => $"{Hash} {Name}";
}

/// <summary>What one release needs of a view's file.</summary>
/// <param name="Parts">All that decides the rows, apart from the events.</param>
/// <param name="Indexes">The indexes of its model.</param>
internal sealed record FileLayout(IReadOnlyList<LayoutPart> Parts, IReadOnlyList<ViewIndex> Indexes)
{
    /// <summary>Stands for all parts.</summary>
    public string Fingerprint { get; } = LayoutPart.HashOf(Parts.Select(part => part.Hash));
}
