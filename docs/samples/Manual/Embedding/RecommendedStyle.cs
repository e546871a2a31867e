using System.Collections.Immutable;

namespace Manual.TypedValues;

public sealed record Shop(ImmutableDictionary<Guid, Order> Orders);

public sealed record Order(string Customer, ImmutableList<decimal> Prices, string? Note = null);

public abstract record ShopCommand;

public sealed record Place(Guid Id, Order Order) : ShopCommand;

public sealed record Cancel(Guid Id) : ShopCommand;
