using RaftAkka.Persistence;
using RaftAkka.Persistence.Queries;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>
/// Runs instances for a browser, until standard input ends. A line of input with a number replaces them by
/// so many new ones, and is answered with the first one's page and Raft address. Other lines plant faults.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
internal static class PageProgram
{
    private const string Markup = "<img src=x onerror=alert(1)></script>\"'&amp;\u202e";

    public static async Task RunAsync()
    {
        for (var line = await Console.In.ReadLineAsync(); int.TryParse(line, out var servers);)
            line = await RunInstancesAsync(servers);
    }

    /// <returns>The line that has ended them.</returns>
    private static async Task<string?> RunInstancesAsync(int servers)
    {
        using var folder = new TempFolder();
        var backups = Directory.CreateDirectory(folder["backups"]).FullName;
        await using var shop = new ShopInstances(folder["shop"], servers)
        {
            Configure = options => options.BackupTarget = backups,
        };
        await shop.StartAsync([.. Enumerable.Range(0, servers)]);
        await shop.PlaceAsync("1000", "ann");
        Console.WriteLine($"{shop.PageOf(0)} {shop.Addresses[0]}");

        while (true)
        {
            var line = await Console.In.ReadLineAsync();
            if (line is null || int.TryParse(line, out _)) return line;

            await ObeyAsync(shop, backups, line);
            Console.WriteLine($"done: {line}");
        }
    }

    private static async Task ObeyAsync(ShopInstances shop, string backups, string line)
    {
        switch (line)
        {
            case "orders":
                for (var number = 1; number <= 30; number++)
                    await shop.PlaceAsync(
                        $"{1000 + number}", number % 2 == 0 ? "ann" : "cy", "Leave it at the door.");
                for (var number = 1; number <= 9; number++) await shop.PlaceAsync($"{2000 + number}", "ann");
                break;
            case "history":
                for (var number = 1; number <= 70; number++) await shop.PlaceAsync("long", "dee", "🎁");
                break;
            case "message":
                shop.Faults.OfMail["1042"] = "The mail server has refused bob@example.com: mailbox is full.";
                await shop.PlaceAsync("1042", "bob", "A present.");
                break;
            case "messages":
                for (var number = 1; number <= 26; number++)
                {
                    shop.Faults.OfMail[$"{3000 + number}"] = $"The mailbox {number} is full.";
                    await shop.PlaceAsync($"{3000 + number}", $"guest-{number}");
                }

                break;
            case "park":
                var failing = MessagesOf(shop).ListAsync(new() { State = MessageState.Failing });
                await foreach (var message in failing)
                    await MessagesOf(shop).ParkAsync(message.Recipient, message.Key);
                break;
            case "pause":
                await MessagesOf(shop).PauseAsync("order");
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
            case "backup":
                Directory.Move(backups, $"{backups}-moved");
                await File.WriteAllTextAsync(backups, "");
                break;
            case "stop 0" or "stop 1" or "stop 2":
                await shop.StopAsync(line[^1] - '0');
                break;
            case "crash 1":
                await shop.CrashAsync(1);
                break;
            case "start 1":
                await shop.StartAsync(1);
                break;
            default:
                throw new ArgumentException($"Unknown line: {line}");
        }
    }

    private static MessageClient MessagesOf(ShopInstances shop) =>
        RaftPersistence.Get(shop.SystemOf(0)).GetMessages();
}
