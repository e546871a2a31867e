namespace RaftAkka.Etcd.Differential;

/// <summary>
/// Unusual JSON and HTTP. The versions of etcd differ here. We accept what any of them accepts, unless the
/// meaning is in doubt. In the requests, ' stands for ", and "YQ==" is the key "a".
/// </summary>
internal sealed class GatewayCases(ServerPair pair)
{
    private const string Get = "{'key':'YQ=='}";

    private readonly List<string> _differences = [];

    public async Task RunAsync()
    {
        await IntegersAsync();
        await BytesAsync();
        await NamesAsync();
        await EnumsAndOneofsAsync();
        await BodiesAsync();
        await HttpAsync();
        await PagesAsync();
        if (_differences.Count > 0)
            throw new DifferenceException(
                $"{_differences.Count} unusual requests differ.\n{string.Concat(_differences)}");
    }

    private static string Post(string path, string body) =>
        RawHttp.Post($"/v3/{path}", body.Replace('\'', '"'));

    // A renewal's answer repeats its id, and so shows what was read.
    private async Task IntegersAsync()
    {
        const string Renew = "lease/keepalive";
        await SameAsync(Renew, "{'ID':#}", [
            "0", "-0", "-1", "9007199254740993", "8062981682756890193", "'8062981682756890193'", "null",
            "9223372036854775807", "-9223372036854775808", "'-9223372036854775808'"]);
        await MeansAsync(Renew, "{'ID':#}", "1500", [
            "1500.0", "1.5e3", "1.5E+3", "15000e-1", "'1.5e3'", "'1500.000'", "' 1500'", "'1500 '",
            "'\\u0031500'"]);
        await MeansAsync(Renew, "{'ID':#}", "-99999999999999", ["-9.9999999999999e13"]);
        await RefusedAsync("lease/revoke", "{'ID':#}", [
            "9223372036854775808", "'9223372036854775808'", "-9223372036854775809", "18446744073709551617",
            "1.5", "'1.5'", "1e-1", "1e400", "1e-400", "1e4294967296", "1.00000000000000001", "01", "'01'",
            $"1.{new string('0', 60)}1", "+1", "'+1'", "1.", ".5", "'0x10'", "'1 2'", "'1,000'", "'1_0'",
            "''", "'null'", "'NaN'", "NaN", "true", "[1]", "{}", "'１'", "'\\'1\\''",

            // These were floating-point numbers, which may have lost digits.
            "1.7982751895905e+15", "'1.7982751895905e+15'", "8.06298168275689E18", "1e14",
            "9007199254740992.0"]);
        await RefusedAsync("maintenance/transfer-leadership", "{'targetID':#}", [
            "-1", "'-1'", "18446744073709551616"]);
        await SameAsync("maintenance/transfer-leadership", "{'targetID':#}", ["'x'", "1.5"]);
        await SameAsync("lease/grant", "{'TTL':86400,'ID':#}", ["7587869753155676165"]);
        await SameAsync("kv/put", "{'key':'YQ==','lease':#}", ["7587869753155676165"]);
        await SameAsync("kv/range", "#", [Get]);
        await SameAsync("lease/revoke", "{'ID':#}", ["7587869753155676165"]);
    }

    // Each put returns the value of the one before it.
    private async Task BytesAsync()
    {
        const string Put = "{'key':'YQ==','prev_kv':true,'value':#}";
        await SameAsync("kv/put", Put, [
            "''", "null", "'+/8='", "'+\\/8='", "'\\u002B/8\\u003d'", "'YR=='", "'Y\\r\\nQ==\\n'", "'YQ='",
            "'YQ==='", "'Y'", "'=YQ='", "'YQ==YQ=='", "'Y Q=='", "' /8='", "'YQ==\\t'", "'+_8='",
            "'YQ%3D%3D'", "'é'", "'\\ud800'", "1234", "true", "{}", "[256]", "[-1]", "[1.5]", "['1']"]);
        await MeansAsync("kv/put", Put, "'+/8='", ["'-_8='", "'-_8'", "'+/8'", "[251,255]"]);
        await MeansAsync("kv/put", Put, "''", ["[]"]);
        await RefusedAsync("kv/put", Put, ["[null]"]);
        await SameAsync("kv/put", Put, ["'YQ=='"]);
    }

    private async Task NamesAsync()
    {
        const string Range = "{'key':'YQ==',#}";
        await SameAsync("kv/range", Range, [
            "'keys_only':true", "'keysOnly':true", "'KeysOnly':true", "'keysonly':true", "'KEYS_ONLY':true",
            "'keys\\u005fonly':true", "'Key':'Yg=='", "'':1", "'x':{'keys_only':true}", "'x':1e999",
            "'x':1,'x':2", "'keys_only':null", "'keys_only':1", "'keys_only':'true'", "'keys_only':True"]);
        await MeansAsync("kv/range", Range, "'keys_only':true", [
            "'keys_only':true,'keysOnly':true", "'keys_only':true,'key':'YQ=='"]);
        await RefusedAsync("kv/range", Range, [
            "'key':'Yg=='", "'key':null", "'keys_only':true,'keysOnly':false", "'limit':0,'limit':1"]);
        await RefusedAsync("kv/txn", "{'success':[{'request_range':{'key':'YQ=='}}],#}", [
            "'success':[]", "'success':[{'request_range':{'key':'Yg=='}}]"]);
    }

    private async Task EnumsAndOneofsAsync()
    {
        const string Compare = "{'compare':[{'key':'YQ==',#}]}";
        await SameAsync("kv/txn", Compare, [
            "'target':'VALUE','value':'YQ=='", "'target':3,'value':'YQ=='", "'target':true", "'target':1.5",
            "'target':null,'result':'GREATER'", "'target':'MOD','result':1,'modRevision':1",
            "'target':4294967299"]);
        await MeansAsync("kv/txn", Compare, "'target':3,'value':'YQ=='", [
            "'target':3.0,'value':'YQ=='"]);
        await RefusedAsync("kv/txn", Compare, [
            "'target':'value'", "'target':'MODE'", "'target':'3'", "'target':''",
            "'version':1,'value':'YQ=='"]);
        await RefusedAsync("kv/txn", "{'success':#}", [
            "[null]", "{}", "[[]]", "[{'request_range':[]}]",
            "[{'request_range':{'key':'YQ=='},'request_delete_range':{'key':'YQ=='}}]"]);

        // etcd 3.4 may choose the null.
        var (plain, withNull) = ("'request_range':{'key':'YQ=='}", "'request_put':null,'request_txn':null");
        await CompareAsync(
            Post("kv/txn", $"{{'success':[{{{plain},{withNull}}}]}}"),
            await RawHttp.AskAsync(pair.Etcd, Post("kv/txn", $"{{'success':[{{{plain}}}]}}")));
    }

    private async Task BodiesAsync()
    {
        await SameAsync("kv/range", "#", [
            $" \r\n\t{Get}\n", $"{Get}{{'key':'Yg=='}}", $"{Get} and more", $"[{Get}]", $"\uFEFF{Get}", "",
            "{'key':'YQ==',}", "{'key':'YQ=='", "{key:'YQ=='}", "{'key':'YQ=='/**/}", "key=YQ%3D%3D"]);
        await SameAsync("kv/txn", "#", ["", " \n", "{}", "[]", "1", "1 ", "true", "''", "nul"]);
        await MeansAsync("kv/txn", "#", "{}", ["null", "null\n"]);
        await SameAsync("lease/keepalive", "#", ["", "{}", "{'ID':1}{'ID':2}", "{'ID':1}\r\n {'ID':2}\n"]);
        await MeansAsync("lease/keepalive", "#", "{}", ["null"]);
    }

    private async Task HttpAsync()
    {
        const string Range = "POST /v3/kv/range";
        var get = Get.Replace('\'', '"');
        var length = $"Content-Length: {get.Length}\r\n";
        var chunks = string.Concat(get.Select(letter => $"1\r\n{letter}\r\n"));
        string[] requests =
        [
            $"{Range} HTTP/1.0\r\n{length}\r\n{get}",
            $"{Range} HTTP/1.0\nContent-Length: {get.Length}\n\n{get}",
            RawHttp.Request(Range, "Transfer-Encoding: chunked\r\n", $"{chunks}0\r\nTrailer: 1\r\n\r\n"),
            RawHttp.Request(Range, $"Expect: 100-continue\r\n{length}", get),
            RawHttp.Request(Range, $"Content-Type: application/x-www-form-urlencoded\r\n{length}", get),
            RawHttp.Request(Range, $"Accept-Encoding: identity\r\nAccept: text/html\r\n{length}", get),
            RawHttp.Request(Range, $"Connection: Upgrade\r\nUpgrade: h2c\r\n{length}", get),
            RawHttp.Request("POST http://tests/v3/kv/range?limit=x", length, get),
            RawHttp.Request("POST /v3beta/kv/range", length, get),
            RawHttp.Request("POST /v3/KV/range", length, get),
            RawHttp.Request("POST /v3/kv/range/", length, get),
            RawHttp.Request("POST /v3/kv/txn"),
            RawHttp.Request("GET /nothing"),
        ];
        foreach (var request in requests) await SameAsync(request);
        foreach (var method in new[] { "GET", "PUT", "DELETE", "PATCH", "HEAD" })
            await CompareAsync(RawHttp.Request($"{method} /v3/kv/range", length, get), "405");

        // etcd itself cancels some of these.
        foreach (var request in new[] { requests[0], requests[2], "GET /health HTTP/1.0\r\n\r\n" })
        {
            var expected = await RawHttp.AskAsync(pair.Etcd, request);
            for (var round = 0; round < 10; round++)
                await CompareAsync(request, expected, closesOwnSide: true);
        }
    }

    private async Task PagesAsync()
    {
        foreach (var path in new[] { "/version", "/health", "/health?serializable=true&exclude=NOSPACE" })
            await SameAsync(RawHttp.Request($"GET {path}"));

        // etcd 3.4 lacks these.
        (string Path, string Answer)[] pages =
        [
            ("/livez", "200 ok"), ("/livez/serializable_read", "200 ok"), ("/livez/linearizable_read", "404"),
            ("/livez?verbose", "200 [+]serializable_read ok ok"), ("/readyz", "200 ok"),
            ("/readyz/serializable_read", "200 ok"), ("/readyz/data_corruption", "200 ok"),
            ("/readyz/non_learner", "200 ok"), ("/readyz/nothing", "404"),
            ("/readyz/linearizable_read?verbose=1", "200 [+]linearizable_read ok ok"),
            ("/readyz?verbose&exclude=linearizable_read&exclude=non_learner&exclude=nothing",
                "200 [+]data_corruption ok [+]serializable_read ok ok"),
        ];
        var hasPages = await RawHttp.AskAsync(pair.Etcd, RawHttp.Request("GET /livez")) != "404";
        foreach (var (path, answer) in pages)
        {
            var request = RawHttp.Request($"GET {path}");
            await CompareAsync(request, hasPages ? await RawHttp.AskAsync(pair.Etcd, request) : answer);
        }
    }

    // All versions of etcd agree on these. Each replaces the # in the body.
    private async Task SameAsync(string path, string body, string[] spellings)
    {
        foreach (var spelling in spellings) await SameAsync(Post(path, body.Replace("#", spelling)));
    }

    // Some versions refuse these spellings, and then get the plain one.
    private async Task MeansAsync(string path, string body, string plain, string[] spellings)
    {
        foreach (var request in spellings.Select(spelling => Post(path, body.Replace("#", spelling))))
        {
            var expected = await RawHttp.AskAsync(pair.Etcd, request);
            if (!expected.StartsWith("200", StringComparison.Ordinal))
                expected = await RawHttp.AskAsync(pair.Etcd, Post(path, body.Replace("#", plain)));
            await CompareAsync(request, expected);
        }
    }

    // etcd refuses these, or chooses one of several meanings.
    private async Task RefusedAsync(string path, string body, string[] spellings)
    {
        foreach (var spelling in spellings)
            await CompareAsync(Post(path, body.Replace("#", spelling)), "400");
    }

    private async Task SameAsync(string request) =>
        await CompareAsync(request, await RawHttp.AskAsync(pair.Etcd, request));

    private async Task CompareAsync(string request, string expected, bool closesOwnSide = false)
    {
        var answer = await RawHttp.AskAsync(pair.Ours, request, closesOwnSide);
        pair.Count("unusual JSON or HTTP");
        if (answer != expected)
            _differences.Add(
                $"{request.ReplaceLineEndings(" ")}\n  expected: {expected}\n  RaftAkka: {answer}\n");
    }
}
