using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.Typed;

namespace Manual;

public static class BankProgram
{
    public static IHost Build(string address, string directory)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services
            .AddRaft(raft =>
            {
                raft.Cluster = "bank";
                raft.Server = "n1";
                raft.Members["n1"] = address;
                raft.DataDirectory = directory;
                raft.StateMachine = () => new Bank();
            })
            .AddTypedClient<StateMachineClient<BankCommand, Receipt>>();
        return builder.Build();
    }
}
