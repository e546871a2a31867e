using Ledger;

if (args is ["node", var server, var directory, .. var members])
{
    await Node.RunAsync(server, directory, members);
    return 0;
}

var data = Directory.CreateTempSubdirectory("ledger-");
try
{
    var addresses = NodeProcess.FindAddresses(3);
    using var n1 = new NodeProcess("n1", data.FullName, addresses);
    using var n2 = new NodeProcess("n2", data.FullName, addresses);
    using var n3 = new NodeProcess("n3", data.FullName, addresses);

    await n3.AskAsync("project 100");
    var stored = await DepositAsync(n1, from: 1, to: 50);
    Console.WriteLine($"n1 has stored 50 deposits, and the balance is {stored}");

    n1.Kill();
    var recovered = await n2.AskAsync("balance");
    Console.WriteLine($"n1 was killed, and n2 has recovered a balance of {recovered}");

    var final = await DepositAsync(n2, from: 51, to: 100);
    var projected = await n3.AskAsync("projected");
    Console.WriteLine($"after 50 more deposits the balance is {final}, and n3 has projected {projected}");

    return (stored, recovered, final, projected) == (1275, 1275, 5050, 5050) ? 0 : 1;
}
finally
{
    data.Delete(recursive: true);
}

static async Task<int> DepositAsync(NodeProcess node, int from, int to)
{
    var balance = 0;
    for (var amount = from; amount <= to; amount++) balance = await node.AskAsync($"deposit {amount}");
    return balance;
}
