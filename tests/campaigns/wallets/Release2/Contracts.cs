using Akka.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Typed;

namespace Wallets;

internal static class Release
{
    /// <summary>It still writes Akka's JSON, and can read the typed values of release 3.</summary>
    public static AkkaConfigurationBuilder AddSerializer(AkkaConfigurationBuilder akka) =>
        akka.WithTypedValues(new TypedValueOptions(typeof(Release).Assembly) { ReadOnly = true });
}

// This release adds currencies. It keeps the names of the classes and only adds optional members, which
// release 1 ignores. So both releases read each other's messages and events, also after a rollback.
internal sealed record Deposit(string Wallet, long Request, long Cents, string? Currency) : IWalletCommand
{
    public Deposited ToEvent() => new(Request, Cents, Currency ?? Deposited.DefaultCurrency);
}

internal sealed record Deposited(long Request, long Cents, string? Currency = null)
{
    public const string DefaultCurrency = "EUR";

    public Receipt ToReceipt(int number) => new(number, Cents, Currency ?? DefaultCurrency);
}

/// <param name="Number">The deposit's position in its wallet, from 1.</param>
/// <param name="Cents">The amount.</param>
/// <param name="Currency">Null in the answer of release 1.</param>
internal sealed record Receipt(int Number, long Cents, string? Currency);
