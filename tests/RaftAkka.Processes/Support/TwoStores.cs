using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Etcd;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Systems;

namespace RaftAkka.Processes.Support;

/// <summary>An application with two stores on one port, the first with an etcd endpoint.</summary>
internal static class TwoStores
{
    public static string Executable => Path.Combine(AppContext.BaseDirectory, "RaftAkka.Processes");

    /// <param name="files">The settings files of the two servers.</param>
    public static async Task Main(string[] files)
    {
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
        {
            if (thrown.Exception is OutOfMemoryException)
                Console.Error.WriteLine("It has run out of memory.");
        };
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddRaft(options => Store(options, files[0])).AddEtcdEndpoint();
        builder.Services.AddRaft("further", options => Store(options, files[1]));
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IRaftServer>().StartAsync();
        await host.Services.GetRequiredKeyedService<IRaftServer>("further").StartAsync();
        Console.WriteLine("The application is ready.");
        await host.WaitForShutdownAsync();
    }

    private static void Store(RaftOptions options, string file) =>
        (options.ConfigFile, options.StateMachine, options.ScheduleCollections) =
        (file, () => new KeyValueMachine(), true);
}
