using Manual;

namespace RaftAkka.KeyValue.Tests;

public sealed class BoxOfficeTests
{
    private readonly KeyValueClient _store = new(new StoreClient(new Store()));

    [Fact]
    public async Task A_seat_is_sold_once()
    {
        var office = new BoxOffice(_store);

        Assert.Equal("ann", await office.SellAsync("12", "ann"));
        Assert.Equal("ann", await office.SellAsync("12", "bob"));
        Assert.Equal((1, 1), await office.CountAsync());
    }

    [Fact]
    public async Task The_history_ends_where_it_was_compacted()
    {
        await new BoxOffice(_store).SellAsync("12", "ann");
        await _store.DeleteAsync("seats/12");
        await _store.PutAsync("seats/12", "bob");

        Assert.Equal("ann", await SeatHistory.GuestAtAsync(_store, "12", 1));
        Assert.Equal("nobody", await SeatHistory.GuestAtAsync(_store, "12", 2));
        await _store.CompactAsync(2);
        Assert.Null(await SeatHistory.GuestAtAsync(_store, "12", 1));
        Assert.Equal("nobody", await SeatHistory.GuestAtAsync(_store, "12", 2));
    }
}
