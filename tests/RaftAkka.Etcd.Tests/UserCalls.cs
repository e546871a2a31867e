using Authpb;
using Etcdserverpb;
using static RaftAkka.Etcd.Tests.EtcdCaller;

namespace RaftAkka.Etcd.Tests;

/// <summary>Calls of the Auth service. A user has the password "secret", and a role of its name.</summary>
internal static class UserCalls
{
    public const string Denied = "PermissionDenied: etcdserver: permission denied";
    public const string NoUser = "InvalidArgument: etcdserver: user name is empty";
    public const string InvalidToken = "Unauthenticated: etcdserver: invalid auth token";

    // With the lowest cost, so that a login takes a millisecond.
    private static readonly string Hash =
        Bytes(BCrypt.Net.BCrypt.HashPassword("secret", workFactor: 4)).ToBase64();

    public static Permission May(Permission.Types.Type type, string key, string? end = null) =>
        new() { PermType = type, Key = Bytes(key), RangeEnd = end is null ? EndOf(key) : Bytes(end) };

    public static Permission MayUse(string prefix) => May(Permission.Types.Type.Readwrite, prefix);

    public static async Task AddUserAsync(this EtcdCaller root, string name, params Permission[] permissions)
    {
        await root.Users.UserAddAsync(new() { Name = name, HashedPassword = Hash });
        await root.Users.RoleAddAsync(new() { Name = name });
        await root.Users.UserGrantRoleAsync(new() { User = name, Role = name });
        foreach (var permission in permissions)
            await root.Users.RoleGrantPermissionAsync(new() { Name = name, Perm = permission });
    }

    public static async Task<EtcdCaller> EnableAuthAsync(this EtcdCaller root)
    {
        await root.AddUserAsync("root");
        await root.Users.AuthEnableAsync(new());
        return await root.LogInAsync("root");
    }

    public static async Task<EtcdCaller> LogInAsync(
        this EtcdCaller caller, string name, string password = "secret")
    {
        caller.Token =
            (await caller.Users.AuthenticateAsync(new() { Name = name, Password = password })).Token;
        return caller;
    }

    public static Task RevokeAsync(this EtcdCaller root, string role, string prefix) =>
        root.Users.RoleRevokePermissionAsync(
            new() { Role = role, Key = Bytes(prefix), RangeEnd = EndOf(prefix) }).ResponseAsync;

    public static Task PermitAsync(this EtcdCaller root, string role, Permission permission) =>
        root.Users.RoleGrantPermissionAsync(new() { Name = role, Perm = permission }).ResponseAsync;

    public static Task ResetPasswordAsync(this EtcdCaller root, string name) =>
        root.Users.UserChangePasswordAsync(
            new AuthUserChangePasswordRequest { Name = name, HashedPassword = Hash }).ResponseAsync;
}
