using Akka.Persistence;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>
/// What Akka expects of a snapshot store. Most tests have the snapshots 11 to 15, a minute apart.
/// </summary>
public abstract class SnapshotContract(Plugin plugin)
{
    private const long All = long.MaxValue;

    private static readonly DateTime Noon =
        new DateTime(2030, 1, 1, 12, 0, 0, DateTimeKind.Utc).AddTicks(1234567);

    private readonly PluginCalls _calls = new(plugin.System);
    private readonly string _id = PluginCalls.NewName();

    [Fact]
    public async Task An_unknown_id_has_no_snapshot()
    {
        await _calls.SaveAsync($"{_id}-other", 1, "other");

        Assert.Null(await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest));
    }

    [Theory]
    [InlineData(All, 59, All, 15), InlineData(13, 59, All, 13), InlineData(All, 59, 13, 13)]
    [InlineData(13, 13, All, 13), InlineData(All, 13, 14, 13), InlineData(14, 12, All, 12)]
    [InlineData(7, 59, All, null), InlineData(All, 59, 7, null), InlineData(All, 10, All, null)]
    public async Task A_load_returns_the_newest_snapshot_within_inclusive_bounds(
        long numberMax, int minuteMax, long to, int? expected)
    {
        await SaveFiveAsync();

        var found = await _calls.LoadAsync(_id, new SnapshotSelectionCriteria(numberMax, At(minuteMax)), to);

        Assert.Equal(expected is null ? null : $"state {expected}", found?.Snapshot);
        Assert.Equal(
            expected is { } number ? new SnapshotMetadata(_id, number, At(number)) : null, found?.Metadata);
    }

    [SkippableFact]
    public async Task Lower_bounds_limit_loads_and_deletes()
    {
        plugin.SkipIfIt(Differs.InLowerBounds);
        await SaveFiveAsync();

        Assert.Null(
            await _calls.LoadAsync(_id, new SnapshotSelectionCriteria(All, At(59), minSequenceNr: 16)));
        Assert.Null(await _calls.LoadAsync(_id, new SnapshotSelectionCriteria(All, At(59), 0, At(16))));
        await _calls.AskStoreAsync<DeleteSnapshotsSuccess>(
            new DeleteSnapshots(_id, new SnapshotSelectionCriteria(14, At(59), minSequenceNr: 13)));
        Assert.Equal("15 12 11", await ListAsync());
    }

    [Theory]
    [InlineData(13, "15 14 12 11"), InlineData(null, "15 14 12 11"), InlineData(14, "15 14 12 11")]
    [InlineData(12, "15 14 13 12 11")]
    public async Task A_delete_of_one_snapshot_spares_it_only_if_it_is_newer_than_the_given_time(
        int? minute, string expected)
    {
        await SaveFiveAsync();
        var time =
            minute is { } given ? At(given) : DateTime.SpecifyKind(DateTime.MinValue, DateTimeKind.Utc);

        await _calls.AskStoreAsync<DeleteSnapshotSuccess>(
            new DeleteSnapshot(new SnapshotMetadata(_id, 13, time)));

        Assert.Equal(expected, await ListAsync());
    }

    [Theory]
    [InlineData(13, 13, 0, "15 14"), InlineData(14, 14, -1, "15 14"), InlineData(12, 59, 0, "15 14 13")]
    [InlineData(All, 59, 0, ""), InlineData(10, 59, 0, "15 14 13 12 11")]
    public async Task A_delete_by_criteria_includes_both_bounds(
        long numberMax, int minuteMax, int ticks, string expected)
    {
        await SaveFiveAsync();
        var criteria = new SnapshotSelectionCriteria(numberMax, At(minuteMax).AddTicks(ticks));

        var answer = await _calls.AskStoreAsync<DeleteSnapshotsSuccess>(new DeleteSnapshots(_id, criteria));

        Assert.Equal((criteria, expected), (answer.Criteria, await ListAsync()));
    }

    [Fact]
    public async Task A_save_replaces_the_snapshot_with_the_same_number()
    {
        await _calls.SaveAsync(_id, 5, new ByType("old"), At(1));

        var saved = await _calls.SaveAsync(_id, 5, "new", At(2));

        var found = await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest);
        Assert.Equal(new SnapshotMetadata(_id, 5, At(2)), saved);
        Assert.Equal((saved, "new"), (found!.Metadata, found.Snapshot));
    }

    [Theory, InlineData(0), InlineData(2)]
    public async Task The_last_of_concurrent_saves_with_one_number_wins(long number)
    {
        await Task.WhenAll(
            Enumerable.Range(1, 10).Select(save => _calls.SaveAsync(_id, number, $"save {save}")));

        Assert.Equal("save 10", (await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest))!.Snapshot);
    }

    [Theory, InlineData(0), InlineData(10_000), InlineData(5_000_000)]
    public async Task A_snapshot_of_any_size_returns_unchanged(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);

        await _calls.SaveAsync(_id, 1, bytes);

        var found = await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest);
        Assert.True(bytes.AsSpan().SequenceEqual((byte[])found!.Snapshot));
    }

    [Fact]
    public async Task A_snapshot_that_does_not_serialize_fails_and_keeps_the_older_one()
    {
        await _calls.SaveAsync(_id, 1, "older");

        await _calls.AskStoreAsync<SaveSnapshotFailure>(
            new SaveSnapshot(new SnapshotMetadata(_id, 2, Noon), new Unserializable()));

        Assert.Equal("1", await ListAsync());
    }

    private static DateTime At(int minute) => Noon.AddMinutes(minute);

    private async Task SaveFiveAsync()
    {
        foreach (var number in Enumerable.Range(11, 5))
            await _calls.SaveAsync(_id, number, $"state {number}", At(number));
    }

    // The numbers of all snapshots, newest first.
    private async Task<string> ListAsync()
    {
        List<long> numbers = [];
        var to = All;
        while (await _calls.LoadAsync(_id, SnapshotSelectionCriteria.Latest, to) is { } found)
        {
            numbers.Add(found.Metadata.SequenceNr);
            to = numbers[^1] - 1;
        }

        return string.Join(' ', numbers);
    }
}
