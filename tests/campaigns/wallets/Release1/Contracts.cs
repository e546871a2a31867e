using Akka.Hosting;

namespace Wallets;

internal static class Release
{
    /// <summary>It keeps Akka's JSON.</summary>
    public static AkkaConfigurationBuilder AddSerializer(AkkaConfigurationBuilder akka) => akka;
}

internal sealed record Deposit(string Wallet, long Request, long Cents) : IWalletCommand
{
    public Deposited ToEvent() => new(Request, Cents);
}

internal sealed record Deposited(long Request, long Cents)
{
    public Receipt ToReceipt(int number) => new(number, Cents);
}

/// <param name="Number">The deposit's position in its wallet, from 1.</param>
/// <param name="Cents">The amount.</param>
internal sealed record Receipt(int Number, long Cents);
