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

/// <summary>What one release needs of a view's file.</summary>
/// <param name="Fingerprint">Stands for all that decides the rows, apart from events and indexes.</param>
/// <param name="Indexes">The indexes of its model.</param>
internal sealed record FileLayout(string Fingerprint, IReadOnlyList<ViewIndex> Indexes)
{
    /// <summary>
    /// Begins the names of the files that this release creates. If the former rows violate a new unique
    /// index, the new file thus gets another name, and the former one stays for a rollback.
    /// </summary>
    public string FileStem
    {
        get
        {
            var constraints = Indexes.Select(index => index.Constraint).Order(StringComparer.Ordinal);
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(constraints)));
            return Fingerprint + Convert.ToHexStringLower(hash, 0, 4);
        }
    }
}
