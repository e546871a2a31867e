// The code that all releases share knows the event by its first name.
global using Deposited = Wallets.MoneyReceived;
using Akka.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Typed;

namespace Wallets;

// In one deploy, this release renames the event, gives it a member with a default, and inserts a channel
// before the others. Release 3 reads all that it writes, as long as nobody uses the additions.
internal static class Release
{
    public static AkkaConfigurationBuilder AddSerializer(AkkaConfigurationBuilder akka) =>
        akka.WithTypedValues(typeof(Release).Assembly);
}

internal enum Channel { Unknown, App, Web, Shop }

internal sealed record Deposit(
    string Wallet, long Request, long Cents, string? Currency, Channel Channel = Channel.Unknown)
    : IWalletCommand
{
    public MoneyReceived ToEvent() => new(Request, Cents, Currency ?? MoneyReceived.DefaultCurrency, Channel);
}

[StoredName("Deposited")]
internal sealed record MoneyReceived(
    long Request, long Cents, string? Currency = null, Channel Channel = Channel.Unknown)
{
    public const string DefaultCurrency = "EUR";

    // No parameter, because Akka's JSON reads the events of releases 1 and 2, and would ignore its default.
    public int Installments { get; init; } = 1;

    public Receipt ToReceipt(int number) => new(number, Cents, Currency ?? DefaultCurrency);
}

/// <param name="Number">The deposit's position in its wallet, from 1.</param>
/// <param name="Cents">The amount.</param>
/// <param name="Currency">The amount's currency.</param>
internal sealed record Receipt(int Number, long Cents, string? Currency);
