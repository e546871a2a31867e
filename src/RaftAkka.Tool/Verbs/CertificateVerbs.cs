using System.CommandLine;
using System.Globalization;
using RaftAkka.Settings;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs of <c>cert</c>: a CA, and certificates for servers and clients.</summary>
internal static class CertificateVerbs
{
    private const int AuthorityDays = 3650;
    private const int Days = 365;
    private const int DaysMax = 36_500;

    public static Command Make(ToolConsole console, string program)
    {
        var all = new Command(
            "cert",
            "Creates certificates for raft.tls. First create a certificate authority (CA), and then use it "
            + "to sign certificates for servers and clients. Each private key file is readable only by its "
            + "owner. You can also use certificates from another CA.");
        all.Add(Authority(console, program));
        all.Add(Node(console, program));
        all.Add(Client(console, program));
        return all;
    }

    private static Verb Authority(ToolConsole console, string program)
    {
        var (directory, days) = (DirectoryOption(), DaysOption(AuthorityDays));
        var name = new Option<string>("--name")
        {
            Description = "The common name of the CA.", HelpName = "NAME", DefaultValueFactory = static _ => "RaftAkka",
        };
        var verb = new Verb(
            "ca",
            "Creates a CA. It consists of the certificate ca.pem, which all servers and clients need, and "
            + "the private key ca.key. Keep ca.key on a safe machine, because anyone who has it can create "
            + "server certificates.",
            $"{program} cert ca --dir certificates")
        {
            name, directory, days,
        };
        verb.SetAction(result =>
        {
            var made = new CertificateDirectory(result.GetRequiredValue(directory), TimeProvider.System);
            made.CreateAuthority(result.GetRequiredValue(name), ValidityOf(result, days));
            console.Error.WriteLine(
                $"ok, created {made.CertificateOf("ca")} for all servers and clients, and {made.KeyOf("ca")}, which must stay secret");
            return ExitCode.Done;
        });
        return verb;
    }

    private static Verb Node(ToolConsole console, string program)
    {
        var (directory, days) = (DirectoryOption(), DaysOption(Days));
        var name = NameArgument("The server's id, which is also the name of the files.");
        var hosts = new Argument<string[]>("HOST")
        {
            Description = "The host names and IP addresses of the server, without ports.",
            Arity = ArgumentArity.OneOrMore,
        };
        var verb = new Verb(
            "node",
            "Creates a server's certificate, NAME.pem, and its private key, NAME.key.",
            $"{program} cert node n1 192.0.2.11",
            $"{program} cert node n2 raft-2.example.com 192.0.2.12 --days 90")
        {
            name, hosts, directory, days,
        };
        verb.Validators.Add(result =>
        {
            foreach (var host in result.GetValue(hosts) ?? [])
            {
                var isBareIPv6 = !host.StartsWith('[') && Uri.CheckHostName(host) == UriHostNameType.IPv6;
                if (AddressRules.Mistake(isBareIPv6 ? $"[{host}]:1" : $"{host}:1") is { } mistake)
                    result.AddError($"'{host}' is not a host: it {mistake}");
            }
        });
        verb.SetAction(result => Issue(
            console, result.GetRequiredValue(directory), result.GetRequiredValue(name), result.GetRequiredValue(hosts),
            ValidityOf(result, days)));
        return verb;
    }

    private static Verb Client(ToolConsole console, string program)
    {
        var (directory, days) = (DirectoryOption(), DaysOption(Days));
        var name = NameArgument("The client's name, which is also the name of the files.");
        var verb = new Verb(
            "client",
            "Creates a client's certificate, NAME.pem, and its private key, NAME.key. A server cannot use "
                + "this certificate.",
            $"{program} cert client orders-service")
        {
            name, directory, days,
        };
        verb.SetAction(result => Issue(
            console, result.GetRequiredValue(directory), result.GetRequiredValue(name), [], ValidityOf(result, days)));
        return verb;
    }

    private static int Issue(ToolConsole console, string directory, string name, string[] hosts, TimeSpan validity)
    {
        var made = new CertificateDirectory(directory, TimeProvider.System);
        var end = made.Issue(name, hosts, validity);
        console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"ok, created {made.CertificateOf(name)} and {made.KeyOf(name)}, valid until {end:yyyy-MM-dd}"));
        return ExitCode.Done;
    }

    private static Argument<string> NameArgument(string description) => new("NAME")
    {
        Description = description,
        CustomParser = static result =>
        {
            var name = result.Tokens[0].Value;
            if (name.Length is > 0 and <= 64 && name != CertificateDirectory.Authority
                && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_') && name[0] != '.')
                return name;
            result.AddError(
                $"'{name}' is not a certificate name: it takes 1 to 64 letters, digits, dots, dashes or underscores, and not 'ca'.");
            return "";
        },
    };

    private static Option<string> DirectoryOption() => new("--dir")
    {
        Description = "The directory that holds the certificate and key files.",
        HelpName = "DIR",
        DefaultValueFactory = static _ => "certificates",
    };

    private static Option<int?> DaysOption(int usual) => new("--days")
    {
        Description = $"The validity period in days. Default: {usual}.",
        HelpName = "N",
        CustomParser = Parse.Count("days", 1, DaysMax),
        DefaultValueFactory = _ => usual,
    };

    private static TimeSpan ValidityOf(ParseResult result, Option<int?> days) => TimeSpan.FromDays(result.GetValue(days)!.Value);
}
