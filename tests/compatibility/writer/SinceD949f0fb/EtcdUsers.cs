using System.Text;
using RaftAkka.KeyValue;

namespace RaftAkka.Compatibility;

/// <summary>A store with users of etcd, their guarded requests, and long transactions.</summary>
internal static class EtcdUsers
{
    private const int LongOperations = 130;
    private const string TokenKey = "token";
    private static readonly string[] Rounds = ["a", "b"];

    /// <summary>Each kind of request is in the snapshot, and again in the log after it.</summary>
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0, PrefersMembersAddresses = true };
        cluster.Start("n1");
        await EtcdServer.UseAsync(cluster, async etcd =>
        {
            await etcd.CallAsync("auth/user/add", """name:"root", password:"secret" """);
            await etcd.CallAsync("auth/user/grant", """user:"root", role:"root" """);
            await etcd.CallAsync("auth/enable", "");
        });
        await WriteAsync(cluster, "a", lease: 10);
        await Scenario.SnapshotAsync(cluster);
        await WriteAsync(cluster, "b", lease: 20);
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        var view = await Release.ReadStoreAsync(cluster.Client);
        var token = await new KeyValueClient(cluster.Client).GetAsync(TokenKey);
        await EtcdServer.UseAsync(cluster, async etcd =>
        {
            etcd.Token = Encoding.UTF8.GetString(token!.Value.Span);
            view["keys by an old token"] =
                EtcdServer.Lines((await etcd.CallAsync("kv/range", "key:<b/>, range_end:<b0>"))["kvs"]);

            await LogInAsync(etcd, "root");
            view["auth"] = [$"enabled {(await etcd.CallAsync("auth/status", ""))["enabled"]}"];
            view["users"] = EtcdServer.Lines((await etcd.CallAsync("auth/user/list", ""))["users"]);
            view["roles"] = EtcdServer.Lines((await etcd.CallAsync("auth/role/list", ""))["roles"]);
            foreach (var name in Rounds)
            {
                var user = await etcd.CallAsync("auth/user/get", $"name:\"{name}\"");
                var role = await etcd.CallAsync("auth/role/get", $"role:\"{name}\"");
                view[$"roles of {name}"] = EtcdServer.Lines(user["roles"]);
                view[$"permissions of {name}"] = EtcdServer.Lines(role["perm"]);
            }
        });
        return view;
    }

    private static async Task WriteAsync(LoopbackCluster cluster, string round, int lease)
    {
        var token = "";
        await EtcdServer.UseAsync(
            cluster,
            async etcd =>
            {
                await LogInAsync(etcd, "root");
                await AddUserAsync(etcd, round);
                token = await LogInAsync(etcd, round);
                await WriteKeysAsync(etcd, round, lease);
            },
            options => options.TransactionOperationsMax = LongOperations);
        await new KeyValueClient(cluster.Client).PutAsync(TokenKey, token);
    }

    private static async Task<string> LogInAsync(EtcdServer etcd, string user)
    {
        etcd.Token = null;
        var answer = await etcd.CallAsync("auth/authenticate", $"name:\"{user}\", password:\"secret\"");
        return etcd.Token = answer["token"]!.GetValue<string>();
    }

    private static async Task AddUserAsync(EtcdServer etcd, string name)
    {
        var keys = $"permType:\"READWRITE\", key:<{name}/>, range_end:<{name}0>";
        await etcd.CallAsync("auth/role/add", $"name:\"{name}\"");
        await etcd.CallAsync("auth/role/grant", $"name:\"{name}\", perm:{{{keys}}}");
        await etcd.CallAsync("auth/role/grant", $"name:\"{name}\", perm:{{key:<shared>}}");
        await etcd.CallAsync("auth/user/add", $"name:\"{name}\", password:\"secret\"");
        await etcd.CallAsync("auth/user/grant", $"user:\"{name}\", role:\"{name}\"");
        await etcd.CallAsync("auth/role/add", "name:\"deleted\"");
        await etcd.CallAsync("auth/role/delete", "role:\"deleted\"");
    }

    private static async Task WriteKeysAsync(EtcdServer etcd, string round, int lease)
    {
        await etcd.CallAsync("lease/grant", $"ID:{lease}, TTL:31536000");
        await etcd.CallAsync("lease/grant", $"ID:{lease + 1}, TTL:3600");
        await etcd.CallAsync("kv/put", $"key:<{round}/leased>, value:<kept>, lease:{lease}");
        await etcd.CallAsync("kv/put", $"key:<{round}/revoked>, lease:{lease + 1}");
        await etcd.CallAsync("lease/revoke", $"ID:{lease + 1}");
        await etcd.CallAsync("kv/put", $"key:<{round}/deleted>");
        await etcd.CallAsync("kv/deleterange", $"key:<{round}/deleted>");

        var reads = Enumerable.Repeat($"{{request_range:{{key:<{round}/leased>}}}}", LongOperations - 1);
        var put = $"{{request_put:{{key:<{round}/long>, value:<transaction>}}}}";
        await etcd.CallAsync("kv/txn", $"success:[{string.Join(',', reads.Append(put))}]");
    }
}
