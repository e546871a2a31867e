using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Persistence.Catalog;

/// <summary>A change of a release that would hide stored data, or change its meaning.</summary>
/// <param name="Subject">Identifies the change in every process, such as <c>Invoice.Tax=21</c>.</param>
/// <param name="Text">Names the type, the member, the facts and the way out.</param>
internal sealed record Conflict(string Subject, string Text)
{
    public const int CodeLength = 8;

    /// <summary>What an operator types to accept the change.</summary>
    public string Code =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Subject)))[..CodeLength];

    public static CatalogEntry AcceptanceOf(string code) => new($"accepted/{code}", "{}"u8.ToArray());

    public bool IsAcceptedIn(CatalogContent catalog) => catalog.Find(AcceptanceOf(Code).Name) is not null;

    public override string ToString() =>
        $"{Text} If you mean this change, run 'raftakka-journal catalog accept {Code}'.";
}
