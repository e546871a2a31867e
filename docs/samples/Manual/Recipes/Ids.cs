using System.Security.Cryptography;
using System.Text;
using RaftAkka.Cluster.Aggregates;

namespace Wallets;

/// <summary>The id from a key, in docs/building/recipes.md.</summary>
public static class Ids
{
    public static async Task<string> OpenAsync(IAggregateClient<Wallet> wallets, string user, string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);   // Otherwise all requests of a user get the same id.
        var id = Hash($"{user.Length}:{user}{key}");
        await wallets.ExecuteAsync(id, new Deposit(10), key);
        return id;
    }

    public static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
}
