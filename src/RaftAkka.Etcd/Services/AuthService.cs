using Google.Protobuf;
using RaftAkka.Access;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.Inbound;

namespace RaftAkka.Etcd.Services;

/// <summary>The service <c>etcdserverpb.Auth</c>. Each call refreshes the accounts first.</summary>
/// <param name="warnings">The log for wrong passwords.</param>
internal sealed class AuthService(RemoteWarnings warnings)
{
    private readonly Passwords _passwords = new(() => Task.Delay(Passwords.Penalty));

    public void Bind(EtcdRoutes routes)
    {
        routes.Add<AuthenticateRequest, AuthenticateResponse>(
            Route("Authenticate", "authenticate") with { Admission = Admission.Login }, AuthenticateAsync);
        Read<AuthRequest, AuthStatusResponse>(
            Route("AuthStatus", "status") with { Admission = Admission.Login }, GetStatus);
        Read(Route("UserList", "user/list"), (AuthRequest _, EndpointCall call) =>
            new AuthUsersResponse { Header = Header(call), Users = { Sorted(AsAdmin(call).Users.Keys) } });
        Read(Route("RoleList", "role/list"), (AuthRequest _, EndpointCall call) =>
            new AuthRolesResponse { Header = Header(call), Roles = { Sorted(AsAdmin(call).Roles.Keys) } });
        Read<AuthNameRequest, AuthRolesResponse>(Route("UserGet", "user/get"), GetUser);
        Read<AuthRoleRequest, AuthRoleGetResponse>(Route("RoleGet", "role/get"), GetRole);
        routes.Add<AuthUserAddRequest, AuthResponse>(Route("UserAdd", "user/add"), AddUserAsync);
        routes.Add<AuthUserChangePasswordRequest, AuthResponse>(
            Route("UserChangePassword", "user/changepw"), ChangePasswordAsync);
        Change<AuthRequest>("AuthEnable", "enable", (all, _) => all.Enable(true));
        Change<AuthRequest>("AuthDisable", "disable", (all, _) => all.Enable(false));
        Change<AuthNameRequest>("UserDelete", "user/delete", (all, asked) => all.DeleteUser(asked.Name));
        Change<AuthUserGrantRoleRequest>(
            "UserGrantRole", "user/grant", (all, asked) => all.GrantRole(asked.User, asked.Role));
        Change<AuthUserRevokeRoleRequest>(
            "UserRevokeRole", "user/revoke", (all, asked) => all.RevokeRole(asked.Name, asked.Role));
        Change<AuthNameRequest>("RoleAdd", "role/add", (all, asked) => all.AddRole(asked.Name));
        Change<AuthRoleRequest>("RoleDelete", "role/delete", (all, asked) => all.DeleteRole(asked.Role));
        Change<AuthRoleGrantPermissionRequest>(
            "RoleGrantPermission", "role/grant", (all, asked) => all.GrantPermission(asked.Name, asked.Perm));
        Change<AuthRoleRevokePermissionRequest>(
            "RoleRevokePermission", "role/revoke",
            (all, asked) => all.RevokePermission(asked.Role, asked.Key, asked.RangeEnd));

        void Read<TRequest, TResponse>(EtcdRoute route, Func<TRequest, EndpointCall, TResponse> read)
            where TRequest : class, IMessage<TRequest>, new()
            where TResponse : class, IMessage =>
            routes.Add<TRequest, TResponse>(route, async (request, call) =>
            {
                await call.Caller.RefreshAsync(call.Aborted);
                return read(request, call);
            });

        void Change<TRequest>(string name, string path, Action<Accounts, TRequest> change)
            where TRequest : class, IMessage<TRequest>, new() =>
            routes.Add<TRequest, AuthResponse>(
                Route(name, path), (request, call) => ChangeAsync(call, all => change(all, request)));
    }

    private static EtcdRoute Route(string name, string path) =>
        new("etcdserverpb.Auth", name, $"auth/{path}");

    private static ResponseHeader Header(EndpointCall call) => call.Header(call.Backend.Member.Revision);

    private static IEnumerable<string> Sorted(IEnumerable<string> names) =>
        names.Order(StringComparer.Ordinal);

    private static Accounts All(EndpointCall call) => call.Backend.Auth.Accounts;

    private static Accounts AsAdmin(EndpointCall call)
    {
        call.Require(Roles.Admin);
        return All(call);
    }

    private static async Task RequireAdminAsync(EndpointCall call)
    {
        await call.Caller.RefreshAsync(call.Aborted);
        call.Require(Roles.Admin);
    }

    private static AuthStatusResponse GetStatus(AuthRequest _, EndpointCall call)
    {
        var all = All(call);
        return new() { Header = Header(call), Enabled = all.Enabled, AuthRevision = all.Revision + 1 };
    }

    private static AuthRolesResponse GetUser(AuthNameRequest request, EndpointCall call)
    {
        var all = call.Caller.Rights.User == request.Name ? All(call) : AsAdmin(call);
        return new() { Header = Header(call), Roles = { Sorted(all.User(request.Name).Roles) } };
    }

    private static AuthRoleGetResponse GetRole(AuthRoleRequest request, EndpointCall call)
    {
        var isOwn = call.Caller.Rights.User is { } name && All(call).User(name).Roles.Contains(request.Role);
        var role = (isOwn ? All(call) : AsAdmin(call)).Role(request.Role);
        var everything = new Permission
        {
            PermType = Permission.Types.Type.Readwrite,
            RangeEnd = ByteString.CopyFrom(0),
        };
        return new()
        {
            Header = Header(call),
            Perm = { request.Role == Rights.Root ? [everything] : role.Permissions },
        };
    }

    private async Task<AuthenticateResponse> AuthenticateAsync(AuthenticateRequest request, EndpointCall call)
    {
        // Login must work without a leader, because a watch or a serializable read still needs a token.
        await call.Backend.Opened.WaitAsync(call.Timeout, call.Aborted);
        await call.Backend.CatchUpAsync(call.Aborted);
        if (!All(call).Enabled) throw AuthErrors.Unmet("authentication is not enabled");

        var (name, origin) = (request.Name, call.Caller.Origin);
        var hash = All(call).Users.GetValueOrDefault(name)?.Hash ?? "";
        var isRight = await _passwords.VerifyAsync(origin, name, request.Password, hash, call.Aborted);

        // Reload the accounts: the user's rights may have changed while the password was being hashed.
        call.Backend.Auth.Update();
        var user = All(call).Users.GetValueOrDefault(name);
        if (isRight && user?.Hash == hash)
            return new() { Header = Header(call), Token = Authenticator.TokenOf(name, user) };

        var account = user is null ? "an unknown user" : $"the user '{name}'";
        warnings.Warn(origin.Host, $"etcd endpoint: refused a password from {origin.Host} for {account}.");
        throw AuthErrors.Invalid("authentication failed, invalid user ID or password");
    }

    private async Task<AuthResponse> AddUserAsync(AuthUserAddRequest request, EndpointCall call)
    {
        await RequireAdminAsync(call);
        var hash = request.Options is { NoPassword: true }
            ? null
            : await _passwords.HashAsync(request.Password, request.HashedPassword);
        return await ChangeAsync(call, all => all.AddUser(request.Name, hash));
    }

    private async Task<AuthResponse> ChangePasswordAsync(
        AuthUserChangePasswordRequest request, EndpointCall call)
    {
        await RequireAdminAsync(call);
        var hash = request is { Password: "", HashedPassword: "" }
            ? ""   // As in etcd, no password is right afterwards.
            : await _passwords.HashAsync(request.Password, request.HashedPassword);
        return await ChangeAsync(call, all => all.SetPassword(request.Name, hash));
    }

    private async Task<AuthResponse> ChangeAsync(EndpointCall call, Action<Accounts> change)
    {
        await RequireAdminAsync(call);   // Others take no place in the queue of changes.
        await call.Backend.Records.ChangeAsync(AccountChanges.RecordName, Changed, call.Aborted);
        call.Backend.Auth.Update();
        return new AuthResponse { Header = Header(call) };

        // The admin check cannot go stale, because the change only applies to this version of the accounts.
        byte[]? Changed(byte[]? record)
        {
            call.Require(Roles.Admin);
            var (before, all) = (AccountChanges.Parse(record), AccountChanges.Parse(record));
            change(all);
            if (all.Equals(before)) return record;
            if (all.Enabled && !before.Enabled && !call.Backend.GuardsNativePort)
                throw EtcdErrors.Of(
                    Grpc.Core.StatusCode.FailedPrecondition,
                    "raftakka: this server's state machine is not KeyValueMachine itself, so passwords would "
                    + "not guard its native port. Nothing was changed. Give all servers a secret, or "
                    + "certificates and raft.tls.key-policy.");

            all.Revision++;
            return all.ToByteArray();
        }
    }
}
