namespace Shop;

/// <summary>Stands for a service that an aggregate calls. This one only logs.</summary>
public sealed class Mailer(ILogger<Mailer> log) : IMailer
{
    public Task SendReceiptAsync(string customer, int amount, string idempotencyKey, CancellationToken token)
    {
        log.LogDebug("A customer would get a receipt for {Amount}.", amount);
        return Task.CompletedTask;
    }
}
