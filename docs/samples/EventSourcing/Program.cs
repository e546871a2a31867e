using Ledger;
using Samples;

if (args is ["node", var server, var directory, .. var members])
{
    await Node.RunAsync(server, directory, members);
    return 0;
}

var data = Directory.CreateTempSubdirectory("ledger-");
try
{
    var addresses = ChildProcess.FindAddresses(3);
    using var n1 = Start("n1", addresses);
    using var n2 = Start("n2", addresses);
    using var n3 = Start("n3", addresses);

    await n3.AskAsync("project 100");
    var stored = await DepositAsync(n1, from: 1, to: 50);
    Console.WriteLine($"n1 has stored 50 deposits, and the balance is {stored}");

    n1.Kill();
    var recovered = int.Parse(await n2.AskAsync("balance"));
    Console.WriteLine($"n1 was killed, and n2 has recovered a balance of {recovered}");

    var final = await DepositAsync(n2, from: 51, to: 100);
    var projected = int.Parse(await n3.AskAsync("projected"));
    Console.WriteLine($"after 50 more deposits the balance is {final}, and n3 has projected {projected}");

    return (stored, recovered, final, projected) == (1275, 1275, 5050, 5050) ? 0 : 1;
}
finally
{
    data.Delete(recursive: true);
}

ChildProcess Start(string id, string[] addresses) =>
    new(["node", id, Path.Combine(data.FullName, id), .. addresses]);

static async Task<int> DepositAsync(ChildProcess node, int from, int to)
{
    var balance = "";
    for (var amount = from; amount <= to; amount++) balance = await node.AskAsync($"deposit {amount}");
    return int.Parse(balance);
}
