using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace RaftAkka.Mutation;

/// <summary>The child process: lists the test methods, then runs one for each line "mutant test steps" of its input.</summary>
internal static class TestHost
{
    /// <summary>Tells an answer from what tests write to the same output.</summary>
    public const string AnswerMark = "mutation-answer: ";

    public static void Serve(string testAssembly, string mutatedAssembly)
    {
        var answers = Console.Out;
        Console.SetOut(TextWriter.Null);
        var mutantSwitch = Assembly.Load(mutatedAssembly).GetType("MutantSwitch", throwOnError: true)!;
        var reached = (ConcurrentDictionary<string, bool>)mutantSwitch.GetField("Reached")!.GetValue(null)!;
        var (steps, stepsMax) = (mutantSwitch.GetField("Steps")!, mutantSwitch.GetField("StepsMax")!);

        using var messages = new BlockingCollection<IMessageSinkMessage>();
        using var xunit = new XunitTestFramework(new NullMessageSink());
        var sink = new QueueSink(messages);
        var options = new SerialOptions();
        List<IMessageSinkMessage> Until<TLast>() => [.. messages.GetConsumingEnumerable().TakeWhile(message => message is not TLast)];

        xunit.GetDiscoverer(Reflector.Wrap(Assembly.Load(testAssembly))).Find(includeSourceInformation: false, sink, options);
        var tests = Until<IDiscoveryCompleteMessage>().OfType<ITestCaseDiscoveryMessage>()
            .ToLookup(found => $"{found.TestClass.Class.Name}.{found.TestMethod.Method.Name}", found => found.TestCase);
        answers.WriteLine(AnswerMark + string.Join(' ', tests.Select(test => test.Key)));

        var executor = xunit.GetExecutor(new AssemblyName(testAssembly));
        while (Console.ReadLine()?.Split(' ') is [var mutant, var test, var limit])
        {
            mutantSwitch.GetField("On")!.SetValue(null, mutant);
            reached.Clear();

            // The limit ends most endless loops by an exception, without the cost of a new host. A test that
            // keeps waiting for the failed thread ends with its host.
            var allowed = long.Parse(limit, CultureInfo.InvariantCulture);
            steps.SetValue(null, 0L);
            stepsMax.SetValue(null, allowed);
            using var watch = new Timer(_ =>
            {
                if ((long)steps.GetValue(null)! > allowed) Environment.Exit(1);
            }, null, TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(3));

            executor.RunTests(tests[test], sink, options);
            var end = Until<ITestAssemblyFinished>().OfType<IFailureInformation>().Any() ? TestEnd.Failed : TestEnd.Passed;
            answers.WriteLine($"{AnswerMark}{end} {steps.GetValue(null)} {string.Join(' ', reached.Keys)}");
        }
    }

    private sealed class QueueSink(BlockingCollection<IMessageSinkMessage> messages) : Xunit.LongLivedMarshalByRefObject, IMessageSink
    {
        public bool OnMessage(IMessageSinkMessage message) => messages.TryAdd(message);
    }

    private sealed class SerialOptions : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = new()
        {
            ["xunit.discovery.PreEnumerateTheories"] = false,
            ["xunit.execution.DisableParallelization"] = true,
            ["xunit.execution.SynchronousMessageReporting"] = true,
        };

        public TValue GetValue<TValue>(string name) => (TValue)_values.GetValueOrDefault(name)!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }
}
