using Samples;
using Shop;

switch (args)
{
    case ["copy", var directory, var list, var own]:
        return await Copy.RunAsync(services => ShopSetup.Add(services, directory, list, own));
    case ["copy", var directory, var list, var own, var target]:
        return await Copy.RunAsync(services => LostVolumes.Add(services, directory, list, own, target));
    case ["lost-volumes", var target]:
        return await new LostVolumes(target).RunAsync();
}

var data = Directory.CreateTempSubdirectory("shop-");
var addresses = ChildProcess.FindAddresses(3);
var copies = StartAll();
try
{
    Console.WriteLine("three instances form a cluster");
    await ExpectAsync(copies[0], "place apples 10 600", "open");
    await ExpectAsync(copies[1], "place books 20 600", "open");
    await ExpectAsync(copies[2], "pay apples", "paid");
    await ExpectAsync(copies[0], "place chairs 40 5", "open");

    copies[0].Kill();
    Console.WriteLine("one instance is killed; the others take over when its lease has expired");
    await ExpectAsync(copies[1], "pay books", "paid");
    await ExpectAsync(copies[2], "status chairs", "expired", waitsWhile: "open");
    await ExpectAsync(copies[2], "place desks 80 600", "open");
    await ExpectAsync(copies[1], "place eggs 160 5", "open");

    Array.ForEach(copies, copy => copy.Dispose());
    copies = StartAll();
    Console.WriteLine("all instances are killed, and start again");
    await ExpectAsync(copies[0], "pay desks", "paid");
    await ExpectAsync(copies[0], "status eggs", "expired", waitsWhile: "open");
    await ExpectAsync(copies[1], "pay chairs", "expired");
    await ExpectAsync(copies[2], "status apples", "paid");
    await ExpectAsync(copies[0], "revenue", "110");

    Console.WriteLine("each instance lists the orders from a view of its own");
    foreach (var copy in copies)
    {
        await ExpectAsync(copy, "list paid 0", "order-desks:80 order-books:20");
        await ExpectAsync(copy, "list paid 1", "order-apples:10");
        await ExpectAsync(copy, "list expired 0", "order-eggs:160 order-chairs:40");
    }

    return 0;
}
catch (Exception e) when (e is InvalidOperationException or OperationCanceledException)
{
    Console.Error.WriteLine($"failed: {e.Message}");
    return 1;
}
finally
{
    Array.ForEach(copies, copy => copy.Dispose());
    data.Delete(recursive: true);
}

ChildProcess[] StartAll() =>
[
    .. addresses.Select((address, number) => new ChildProcess(
        "copy", Path.Combine(data.FullName, $"{number}"), string.Join(',', addresses), address)),
];

static async Task ExpectAsync(ChildProcess copy, string request, string expected, string? waitsWhile = null)
{
    using var limit = new CancellationTokenSource(ChildProcess.Timeout);
    string answer;
    while ((answer = await copy.AskAsync(request)) == waitsWhile) await Task.Delay(200, limit.Token);

    Console.WriteLine($"  {request}: {answer}");
    if (answer != expected) throw new InvalidOperationException($"expected {expected}");
}
