using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>
/// Runs three instances for a browser, until standard input ends. It prints the address of the first one's
/// page, and then obeys the lines of its input.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
internal static class PageProgram
{
    private const string Markup = "<img src=x onerror=alert(1)></script>\"'&amp;\u202e";

    public static async Task RunAsync()
    {
        using var folder = new TempFolder();
        await using var shop = new ShopInstances(folder["shop"], servers: 3)
        {
            Configure = options => options.BackupTarget = folder["backups"],
        };
        Directory.CreateDirectory(folder["backups"]);
        await shop.StartAsync(0, 1, 2);
        for (var number = 1; number <= 30; number++)
            await shop.PlaceAsync(
                $"{1000 + number}", number % 2 == 0 ? "ann" : "cy", "Leave it at the door.");
        for (var number = 1; number <= 10; number++) await shop.PlaceAsync($"{2000 + number}", "ann");
        Console.WriteLine(shop.PageOf(0));
        Console.WriteLine(shop.Addresses[0]);

        while (await Console.In.ReadLineAsync() is { } line)
        {
            await ObeyAsync(shop, line);
            Console.WriteLine($"done: {line}");
        }
    }

    private static async Task ObeyAsync(ShopInstances shop, string line)
    {
        switch (line)
        {
            case "message":
                shop.Faults.OfMail["1042"] = "The mail server has refused bob@example.com: mailbox is full.";
                await shop.PlaceAsync("1042", "bob", "A present.");
                break;
            case "projection":
                shop.Faults.OfSales["order-1043"] = "No such product: tea-green-500.";
                await shop.PlaceAsync("1043", "ann");
                break;
            case "view":
                await shop.StopAsync(2);
                shop.BlockViewOf(2);
                await shop.StartAsync(2);
                break;
            case "handler":
                shop.Stall("cy");
                break;
            case "markup":
                shop.Faults.OfMail[Markup] = Markup;
                await shop.PlaceAsync(Markup, Markup, Markup);
                break;
            case "stop":
                await shop.StopAsync(1);
                break;
            default:
                throw new ArgumentException($"Unknown line: {line}");
        }
    }
}
