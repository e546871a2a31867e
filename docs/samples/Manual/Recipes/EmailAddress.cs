using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace Wallets;

public sealed record Claim(string User, string Address) : ICommand;
public sealed record Claimed(string User);
public sealed record Release(string User) : ICommand;
public sealed record AddressDeclined(string User);
public sealed record Released;
public sealed record Owner(string? User);

public sealed record Register(string Address) : ICommand;
public sealed record AddressGranted(string Address, string From);
public sealed record GetProfile : IQuery<Profile>;
public sealed record Registered(string Address);
public sealed record Profile(string? Address);

/// <summary>The unique address in docs/building/recipes.md.</summary>
public sealed class EmailAddress : Aggregate<Owner>
{
    public EmailAddress() : base(new Owner(User: null))
    {
        Handle<Claim>((owner, claim, context) => owner.User == claim.User ? NoChanges
            : owner.User is not null ? Refuse("taken", "This address belongs to another user.")
            : Store(new Claimed(claim.User))
                .Send<User>(claim.User, new AddressGranted(claim.Address, From: context.Id)));
        Handle<Release>((owner, release) => Free(owner, release.User));
        HandleMessage<AddressDeclined>((owner, declined) => Free(owner, declined.User));
    }

    public static string IdOf(string address) => Ids.Hash(address.Trim().ToLowerInvariant());

    public static async Task SignUpAsync(
        IAggregateClient<EmailAddress> addresses, IAggregateClient<User> users, string user, string address)
    {
        await addresses.ExecuteAsync(IdOf(address), new Claim(user, address));
        await users.ExecuteAsync(user, new Register(address));
    }

    protected override Owner Apply(Owner state, object stored) => new((stored as Claimed)?.User);

    private Changes Free(Owner owner, string user) => owner.User == user ? Store(new Released()) : NoChanges;
}

public sealed class User : Aggregate<Profile>
{
    public User() : base(new Profile(Address: null))
    {
        Handle<Register>((profile, register) => HasAnother(profile, register.Address)
            ? Refuse("registered", "This user already has another address.")
            : RegisterOnce(profile, register.Address));
        HandleMessage<AddressGranted>((profile, granted, context) => HasAnother(profile, granted.Address)
            ? Send<EmailAddress>(granted.From, new AddressDeclined(context.Id))
            : RegisterOnce(profile, granted.Address));
        HandleQuery<GetProfile, Profile>((profile, _) => profile);
    }

    protected override Profile Apply(Profile state, object stored) => new(((Registered)stored).Address);

    private static bool HasAnother(Profile profile, string address) =>
        profile.Address is { } known && EmailAddress.IdOf(known) != EmailAddress.IdOf(address);

    private Changes RegisterOnce(Profile profile, string address) =>
        profile.Address is null ? Store(new Registered(address)) : NoChanges;
}
