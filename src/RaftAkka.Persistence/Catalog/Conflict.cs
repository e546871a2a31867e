using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Persistence.Catalog;

/// <summary>A change of a release that would hide stored data, or change its meaning.</summary>
/// <param name="Subject">Identifies the change in every process, such as <c>Invoice.Tax=21</c>.</param>
/// <param name="Text">Names the type, the member, the facts and the fix.</param>
internal sealed record Conflict(string Subject, string Text)
{
    private const int HashLength = 6;
    private const int CheckLength = 2;

    /// <summary>What an operator types to accept the change.</summary>
    public string Code => WithCheck(HashOf(Subject)[..HashLength]);

    /// <summary>
    /// Validates a code's check digits. They are the only way to detect a typo, because a refused release
    /// does not store its codes.
    /// </summary>
    public static bool IsCode(string text) =>
        text.Length > HashLength && text == WithCheck(text[..HashLength]);

    public static CatalogEntry AcceptanceOf(string code) => new($"accepted/{code}", "{}"u8.ToArray());

    public bool IsAcceptedIn(CatalogContent catalog) => AcceptedAt(catalog) is not null;

    /// <summary>The catalog revision at which the change was last accepted; null if it never was.</summary>
    public long? AcceptedAt(CatalogContent catalog) => catalog.Find(AcceptanceOf(Code).Name)?.Revision;

    public override string ToString() =>
        $"{Text} If you mean this change for good, run 'raftakka-journal catalog accept {Code}' with your "
        + "--cluster and --seed.";

    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static string WithCheck(string hash) => hash + HashOf(hash)[..CheckLength];
}
