using System.Security.Cryptography;
using System.Text;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// The id of one copy of a view: a random part, and the journal's server in the copy's process, as in
/// <c>5f0c9a17e2d3.n4</c>. The copy of a client, and any copy of release 0.4.0, has only the random part.
/// </summary>
/// <remarks>
/// The server is no field of <see cref="CopyReport"/>, because servers of 0.4.0 encode each report again, and
/// would then have another state than later ones. All releases store an id as it is.
/// </remarks>
internal readonly record struct CopyId(string Value)
{
    private const char Separator = '.';
    private const int ServerLengthMax = 48;

    public bool HasServer => Value.Contains(Separator, StringComparison.Ordinal);

    /// <summary>The server's part; null if there is none.</summary>
    public string? Server => Value.Split(Separator, 2) is [_, var server] ? server : null;

    private string RandomPart => Value.Split(Separator)[0];

    /// <summary>The id of the same folder beside another server, or beside none.</summary>
    public CopyId Beside(ServerId? server) =>
        new(server is { } id ? $"{RandomPart}{Separator}{NameOf(id)}" : RandomPart);

    /// <summary>Whether it names that server, in any generation.</summary>
    public bool IsOf(ServerId server) => this == Beside(server);

    // The later generations of a long id lack its end, so the hash leaves that out.
    private static string NameOf(ServerId server)
    {
        var name = server.WithoutGeneration().Value;
        if (name.Length <= ServerLengthMax) return name;

        var stem = Generations.Next(server, used: [server]).WithoutGeneration().Value;
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(stem)).AsSpan(0, 12));
    }
}
