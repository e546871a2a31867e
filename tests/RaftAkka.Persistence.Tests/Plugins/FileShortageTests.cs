using Akka.Actor;
using Akka.Event;
using Microsoft.Win32.SafeHandles;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.Processes)]
public sealed class FileShortageTests
{
    [FactOn(Systems.Linux)]
    [Needs(Need.LongRun)]
    public async Task An_embedded_journal_outlasts_an_application_that_takes_all_file_descriptors()
    {
        using var folder = new TempFolder();
        var program = Path.Combine(AppContext.BaseDirectory, "RaftAkka.Persistence.Tests");
        var limited =
            new Launch("sh", "-c", "ulimit -n 1024; exec \"$0\" open-files \"$1\"", program, folder.Path);

        var output = (await ChildProcess.RunAsync(limited, within: 2 * Patience.Limit)).Out;

        Assert.Contains("Too many open files. No data is lost", output, StringComparison.Ordinal);
        Assert.Contains("ulimit -n", output, StringComparison.Ordinal);
        Assert.EndsWith("every event is there once\n", output, StringComparison.Ordinal);
    }

    /// <summary>The application. It writes on while RocksDB cannot flush for the first checkpoint.</summary>
    internal static async Task<int> RunApplicationAsync(string directory)
    {
        await using var application =
            Start($"{At(directory)}snapshots.every-entries = 50", "akka.loglevel = WARNING");
        var warned = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var listener = application.System.ActorOf(Props.Create(() => new Listener(warned)));
        application.System.EventStream.Subscribe(listener, typeof(Warning));
        var (diary, events) = (application.Open("id"), new List<object>());
        while (events.Count < 10) await WriteAsync();
        Console.WriteLine("the shortage begins");

        var files = TakeAllFiles();
        var writing = Task.Run(async () =>
        {
            while (!warned.Task.IsCompleted) await WriteAsync();
        });
        var warning = await warned.Task.WaitAsync(Patience.Limit);
        files.ForEach(file => file.Dispose());
        await writing;
        await WriteAsync();

        Assert.Equal(events, await application.RecoverAsync("id"));
        Console.WriteLine($"{warning}\nevery event is there once");
        return 0;

        async Task WriteAsync()
        {
            events.Add($"event {events.Count}");
            Assert.Equal((long)events.Count, await SendAsync(diary, events[^1]));
        }
    }

    private static List<SafeFileHandle> TakeAllFiles()
    {
        var files = new List<SafeFileHandle>();
        try
        {
            while (true) files.Add(File.OpenHandle("/dev/null"));
        }
        catch (IOException)
        {
            return files;
        }
    }

    private sealed class Listener(TaskCompletionSource<string> warned) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var text = $"{((Warning)message).Message}";
            if (text.Contains("the state on disk", StringComparison.Ordinal)) warned.TrySetResult(text);
        }
    }
}
