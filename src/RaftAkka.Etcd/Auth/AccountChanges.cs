using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using Role = RaftAkka.Etcd.Proto.Accounts.Types.Role;
using User = RaftAkka.Etcd.Proto.Accounts.Types.User;

namespace RaftAkka.Etcd.Auth;

/// <summary>
/// etcd's rules for changing users and roles. A new password invalidates the user's tokens.
/// </summary>
internal static class AccountChanges
{
    public const string RecordName = RecordTable.AccountsName;

    // A token holds the name, and must fit into an HTTP header.
    public const int NameLengthMax = 512;

    /// <summary>
    /// Parses the accounts record. A corrupt record locks everyone out, but only an administrator on the
    /// native port can corrupt it.
    /// </summary>
    public static Accounts Parse(byte[]? record)
    {
        try
        {
            return Accounts.Parser.ParseFrom(record ?? []);
        }
        catch (InvalidProtocolBufferException)
        {
            return new Accounts { Enabled = true };
        }
    }

    public static User User(this Accounts all, string name) =>
        all.Users.GetValueOrDefault(name) ?? throw AuthErrors.Unmet("user name not found");

    public static Role Role(this Accounts all, string name) =>
        all.Roles.GetValueOrDefault(name) ?? throw AuthErrors.Unmet("role name not found");

    public static void Enable(this Accounts all, bool isEnabled)
    {
        if (isEnabled == all.Enabled) return;
        if (isEnabled && !all.Users.ContainsKey(Rights.Root))
            throw AuthErrors.Unmet("root user does not exist");
        if (isEnabled && !all.Users[Rights.Root].Roles.Contains(Rights.Root))
            throw AuthErrors.Unmet("root user does not have root role");

        all.Enabled = isEnabled;
    }

    public static void AddUser(this Accounts all, string name, string? hash)
    {
        CheckName("user", name, all.Users.ContainsKey(name));
        all.Users.Add(name, EndTokens(new User { Hash = hash ?? "", NoPassword = hash is null }));
    }

    public static void DeleteUser(this Accounts all, string name)
    {
        if (all.Enabled && name == Rights.Root) throw AuthErrors.InvalidChange;
        all.User(name);
        all.Users.Remove(name);
    }

    public static void SetPassword(this Accounts all, string name, string hash)
    {
        if (!EndTokens(all.User(name)).NoPassword) all.User(name).Hash = hash;
    }

    public static void GrantRole(this Accounts all, string name, string role)
    {
        var user = all.User(name);
        if (role != Rights.Root) all.Role(role);
        if (!user.Roles.Contains(role)) user.Roles.Add(role);
    }

    public static void RevokeRole(this Accounts all, string name, string role)
    {
        if (all.Enabled && (name, role) is (Rights.Root, Rights.Root)) throw AuthErrors.InvalidChange;
        if (!all.User(name).Roles.Remove(role)) throw AuthErrors.Unmet("role is not granted to the user");
    }

    public static void AddRole(this Accounts all, string name)
    {
        CheckName("role", name, all.Roles.ContainsKey(name));
        all.Roles.Add(name, new Role());
    }

    public static void DeleteRole(this Accounts all, string name)
    {
        if (all.Enabled && name == Rights.Root) throw AuthErrors.InvalidChange;
        all.Role(name);
        all.Roles.Remove(name);
        foreach (var user in all.Users.Values) user.Roles.Remove(name);
    }

    public static bool IsValid(Permission permission) =>
        UserPolicy.KeysOf(permission) is var keys && keys.Fits(EtcdLimits.KeyBytesMax)
        && keys.EndsAfter(keys.First.Span) && Enum.IsDefined(permission.PermType);

    public static void GrantPermission(this Accounts all, string role, Permission? granted)
    {
        if (!IsValid(granted ?? throw AuthErrors.Invalid("permission not given")))
            throw AuthErrors.InvalidChange;
        var list = all.Role(role).Permissions;
        if (list.Where(one => one.Key == granted.Key && one.RangeEnd == granted.RangeEnd)
            .SequenceEqual([granted]))
            return;

        all.RemovePermission(role, granted.Key, granted.RangeEnd);
        list.Insert(list.Count(one => one.Key.Span.SequenceCompareTo(granted.Key.Span) <= 0), granted);
    }

    public static void RevokePermission(this Accounts all, string role, ByteString key, ByteString end)
    {
        if (!all.RemovePermission(role, key, end))
            throw AuthErrors.Unmet("permission is not granted to the role");
    }

    /// <summary>
    /// Gives imported users their first secrets. Each server imports independently, so they cannot be random.
    /// </summary>
    public static void DeriveSecrets(this Accounts all)
    {
        var key = SHA256.HashData(all.ToByteArray());
        foreach (var (name, user) in all.Users)
            user.Secret = ByteString.CopyFrom(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(name)));
        all.HasDerivedSecrets = all.Users.Count > 0;
    }

    /// <summary>
    /// Replaces derived secrets with random ones. Otherwise anyone with a snapshot of the old etcd could sign
    /// tokens.
    /// </summary>
    /// <returns>The new record.</returns>
    public static byte[]? ReplaceDerivedSecrets(byte[]? record)
    {
        if (Parse(record) is not { HasDerivedSecrets: true } all) return record;

        foreach (var user in all.Users.Values) EndTokens(user);
        all.HasDerivedSecrets = false;
        return all.ToByteArray();
    }

    private static bool RemovePermission(this Accounts all, string role, ByteString key, ByteString end)
    {
        var list = all.Role(role).Permissions;

        // A role imported from etcd can have several permissions for the same keys.
        var matches = list.Where(one => one.Key == key && one.RangeEnd == end).ToList();
        foreach (var match in matches) list.Remove(match);
        return matches.Count > 0;
    }

    private static void CheckName(string kind, string name, bool exists)
    {
        if (name.Length == 0) throw AuthErrors.Invalid($"{kind} name is empty");
        if (name.Length > NameLengthMax) throw AuthErrors.InvalidChange;
        if (exists) throw AuthErrors.Unmet($"{kind} name already exists");
    }

    private static User EndTokens(User user)
    {
        user.Secret = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(32));
        return user;
    }
}
