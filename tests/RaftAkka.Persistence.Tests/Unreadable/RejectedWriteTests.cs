using System.Runtime.Serialization;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.JournalTesting;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Unreadable;

[Needs(Need.RealTime)]
public sealed class RejectedWriteTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task Nothing_of_a_write_or_a_snapshot_that_cannot_be_read_back_is_stored()
    {
        await using var application = Start($$"""
            {{At(_folder["journal"])}}
            event-adapters.labels = "{{typeof(Labeler).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(Label).AssemblyQualifiedName}}" = labels }
            """);
        var diary = application.Open("a");
        var gift = new Placed(["gift"]);

        object[] answers =
        [
            await SendAsync(diary, "first", gift),
            await SendAsync(diary, new Tagged(gift, ["order"])),
            await SendAsync(diary, new Label("gift")),
            ((SaveSnapshotFailure)await SendAsync(diary, new Diary.Save(gift))).Cause,
            await SendAsync(diary, new Diary.All(["readable", gift])),
        ];
        await application.WriteAsync("a", "last");

        Assert.All(answers, answer => Assert.StartsWith(
            "Nothing of the write was stored. Akka's JSON cannot read back the member Labels of a "
            + $"{typeof(Placed)}. Make it an array or a List",
            Assert.IsType<SerializationException>(answer).Message, StringComparison.Ordinal));
        Assert.Equal(["first", "last"], await application.RecoverAsync("a"));
    }

    [Fact]
    public async Task The_journals_switch_lets_events_and_snapshots_pass()
    {
        await using var application = Start($"{At(_folder["journal"])}read-back = off");
        var diary = application.Open("a");

        Assert.Equal(1L, await SendAsync(diary, new Placed(["gift"])));
        Assert.IsType<SaveSnapshotSuccess>(await SendAsync(diary, new Diary.Save(new Placed(["gift"]))));
    }

    [Fact]
    public async Task A_value_that_is_no_switch_stops_the_start()
    {
        await using var application = Start($"{At(_folder["journal"])}read-back = perhaps");

        var refusal = Assert.Throws<RaftConfigurationException>(() => application.Client);

        Assert.Contains("read-back", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private sealed record Label(string Text);

    private sealed class Labeler : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Placed([((Label)evt).Text]);
    }
}
