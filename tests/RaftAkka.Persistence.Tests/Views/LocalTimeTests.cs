using System.Buffers.Binary;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Queries of times in a process whose time zone is nine hours ahead of UTC.</summary>
[Needs(Need.RealTime | Need.Machine)]
[CollectionDefinition(nameof(LocalTimeTests), DisableParallelization = true)]
[Collection(nameof(LocalTimeTests))]
public sealed class LocalTimeTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Offset = TimeSpan.FromHours(9);
    private static readonly DateTime Noon = new(2027, 1, 5, 12, 0, 0, DateTimeKind.Utc);
    private static readonly DateTime Midnight = new(2027, 1, 5, 0, 0, 0, DateTimeKind.Local);

    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");
    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    // The machine may lack the zones of the world, so the test brings one, in the format of RFC 8536.
    public LocalTimeTests()
    {
        byte[] zone = [.. "TZif"u8, .. new byte[32], 0, 0, 0, 1, 0, 0, 0, 4, .. new byte[6], .. "JST\0"u8];
        BinaryPrimitives.WriteInt32BigEndian(zone.AsSpan(44), (int)Offset.TotalSeconds);
        File.WriteAllBytes(_folder["zone"], zone);
        SetZone(_folder["zone"]);
        _copy = new(At(_folder["journal"]), _folder["views"]);
    }

    [Fact]
    public async Task A_date_equals_a_local_midnight_of_that_day()
    {
        var today = DateTime.Today;
        var noon = DateTime.SpecifyKind(today.AddHours(12), DateTimeKind.Utc);
        await using var view = await StartAsync(new Specimen { At = noon, MaybeAt = noon });
        var (rows, local) = (view.Set<Specimen>(), noon.ToLocalTime());

        Assert.Single(rows.Where(row => row.At.Date == today && row.At != today));
        Assert.Single(rows.Where(row => today.AddDays(1) == row.MaybeAt!.Value.Date.AddDays(1)));
        Assert.Single(rows.Where(row => row.At.Date < local && row.At == local));
        Assert.True(rows.Any(row => row.At.Date == DateTime.Today) || DateTime.Today != today);
        Assert.True(rows.Any(row => row.At.Date == DateTime.Now.Date) || DateTime.Today != today);
    }

    [Fact]
    public async Task A_date_meets_local_midnights_in_each_operator()
    {
        await using var view = await StartAsync(new Specimen { At = Noon, MaybeAt = Noon });
        var (rows, day, next) = (view.Set<Specimen>(), Midnight, Midnight.AddDays(1));
        List<DateTime> days = [day, next];
        DateTime?[] maybe = [day, null];
        DateTime[] instants = [Noon.ToLocalTime()];

        (string Name, int Count)[] counts =
        [
            ("list", rows.Count(row => days.Contains(row.At.Date))),
            ("nulls", rows.Count(row => maybe.Contains(row.MaybeAt!.Value.Date))),
            ("inline", rows.Count(row => new[] { day, next }.Contains(row.At.Date))),
            ("filtered", rows.Count(row => days.Where(one => one < next).Contains(row.At.Date))),
            ("any", rows.Count(row => days.Any(one => one == row.At.Date))),
            ("range", rows.Count(row => days.Any(one => one >= row.At.Date && one <= row.At.Date))),
            ("dates", rows.Select(row => row.At.Date).Contains(day) ? 1 : 0),
            ("distinct", rows.Select(row => row.At.Date).Distinct().Count(date => date == day)),
            ("join", rows.Join(days, row => row.At.Date, one => one, (row, _) => row).Count()),
            ("group", rows.GroupBy(row => row.At.Date).Count(group => group.Key == day)),
            ("groups", rows.GroupBy(row => row.At.Date).Count(group => days.Contains(group.Key))),
            ("page", rows.Select(row => new { Day = row.At.Date }).Distinct().Count(row => row.Day == day)),
            ("last", rows.GroupBy(row => row.Name).Count(group => group.Max(row => row.At.Date) == day)),
            ("instant", rows.Count(row => instants.Contains(row.At))),
        ];

        Assert.All(counts, one => Assert.Equal(1, one.Count));
    }

    [Theory]
    [InlineData(DateTimeKind.Utc), InlineData(DateTimeKind.Local), InlineData(DateTimeKind.Unspecified)]
    public async Task A_time_of_any_kind_comes_back_as_UTC(DateTimeKind kind)
    {
        var time = kind == DateTimeKind.Local ? Noon.ToLocalTime() : DateTime.SpecifyKind(Noon, kind);
        await using var view = await StartAsync(new Specimen
        {
            At = time,
            MaybeAt = time,
            Times = [time],
            Complex = { At = time },
            Json = { At = time },
        });

        var row = await view.Set<Specimen>().SingleAsync(one => one.At == time && one.Json.At == time);

        DateTime[] times = [row.At, row.MaybeAt!.Value, row.Times[0], row.Complex.At, row.Json.At];
        Assert.All(times, one => Assert.Equal("2027-01-05T12:00:00.0000000Z", $"{one:O}"));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose()
    {
        SetZone(_zone);
        _folder.Dispose();
    }

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    private async Task<SumBook> StartAsync(Specimen stored)
    {
        Assert.Equal(Offset, TimeZoneInfo.Local.GetUtcOffset(Noon));
        _copy.Handler.After = (_, rows) => rows.AddRangeAsync(stored);
        await _copy.Start<QueryMeaningTests.Cabinet, Bookkeeper>().BookAsync("a", 1);
        await _copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        return _copy.Open();
    }
}
