using System.Globalization;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

[Needs(Need.RealTime)]
public sealed class AdapterCultureTests
{
    [Fact]
    public async Task An_adapter_reads_for_a_view_in_the_culture_of_the_process()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat = new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." };
        CultureInfo.CurrentCulture = culture;
        using var folder = new TempFolder();
        var adapter = $$"""
            akka.persistence.journal.raft {
              event-adapters.tenths = "{{typeof(InTenths).AssemblyQualifiedName}}"
              event-adapter-bindings { "{{typeof(Booked).AssemblyQualifiedName}}" = tenths }
            }
            """;
        await using var copy = new LedgerCopy(At(folder["journal"]), folder["views"], adapter).Start();

        await copy.BookAsync("a", 1);

        Assert.Equal("a=15", await copy.ShowAsync());
    }

    private sealed class InTenths : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(
            new Booked((int)(10 * decimal.Parse($"{((Booked)evt).Amount},5", CultureInfo.CurrentCulture))));
    }
}
