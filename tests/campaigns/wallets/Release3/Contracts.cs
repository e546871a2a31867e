using Akka.Hosting;
using RaftAkka.Hosting;

namespace Wallets;

// This release writes typed values, and adds the channel. Release 2 only reads its default, so callers name a
// channel after the rollout.
internal static class Release
{
    public static AkkaConfigurationBuilder AddSerializer(AkkaConfigurationBuilder akka) =>
        akka.WithTypedValues(typeof(Release).Assembly);
}

internal enum Channel { Unknown, Web, Shop }

internal sealed record Deposit(
    string Wallet, long Request, long Cents, string? Currency, Channel Channel = Channel.Unknown)
    : IWalletCommand
{
    public Deposited ToEvent() => new(Request, Cents, Currency ?? Deposited.DefaultCurrency, Channel);
}

internal sealed record Deposited(
    long Request, long Cents, string? Currency = null, Channel Channel = Channel.Unknown)
{
    public const string DefaultCurrency = "EUR";

    public Receipt ToReceipt(int number) => new(number, Cents, Currency ?? DefaultCurrency);
}

/// <param name="Number">The deposit's position in its wallet, from 1.</param>
/// <param name="Cents">The amount.</param>
/// <param name="Currency">The amount's currency.</param>
internal sealed record Receipt(int Number, long Cents, string? Currency);
