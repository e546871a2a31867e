using System.Text;
using System.Text.Unicode;
using Google.Protobuf;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Storage;
using static System.Buffers.Binary.BinaryPrimitives;

namespace RaftAkka.Etcd.Import;

/// <summary>Reads etcd's buckets "auth", "authRoles" and "authUsers".</summary>
internal static class ImportedAccounts
{
    public static Accounts Read(BoltTrees trees, Obstacles obstacles)
    {
        var auth = trees.Values("auth");
        var all = new Accounts
        {
            Enabled = auth.GetValueOrDefault("authEnabled", [0]) switch
            {
                [0] => false,
                [1] => true,
                _ => throw BoltFile.Damaged("it does not say whether authentication is on"),
            },
        };

        // etcd counts from 1.
        if (TryReadUInt64BigEndian(auth.GetValueOrDefault("authRevision"), out var revision))
            all.Revision = Math.Max(revision, 1) - 1;
        foreach (var row in trees.Rows("authRoles"))
            AddRole(all, trees.Parse(RoleRow.Parser, row.Offset, row.Length), obstacles);
        foreach (var row in trees.Rows("authUsers"))
            AddUser(all, trees.Parse(UserRow.Parser, row.Offset, row.Length), obstacles);

        all.DeriveSecrets();
        if (all.CalculateSize() is > RecordTable.ValueBytesMax and var bytes)
            obstacles.Add(
                $"The {all.Users.Count} users and {all.Roles.Count} roles take {bytes} bytes, and the limit "
                + $"is {RecordTable.ValueBytesMax}. Delete some.");
        return all;
    }

    private static void AddRole(Accounts all, RoleRow stored, Obstacles obstacles)
    {
        if (NameOf("role", stored.Name, obstacles) is not { } name) return;
        if (all.Roles.ContainsKey(name))
            throw BoltFile.Damaged($"it has the role {Quote(stored.Name)} twice");

        // To etcd, an empty key is beyond all keys. Here it would be before all, and so grant more.
        foreach (var permission in stored.Permissions)
            if (permission.Key.IsEmpty || !AccountChanges.IsValid(permission))
                obstacles.Add(
                    $"The role {Quote(stored.Name)} has an invalid permission, from {Quote(permission.Key)} "
                    + $"to {Quote(permission.RangeEnd)}. Delete the role, and add it again without that.");
        all.Roles[name] = new() { Permissions = { stored.Permissions } };
    }

    private static void AddUser(Accounts all, UserRow stored, Obstacles obstacles)
    {
        if (NameOf("user", stored.Name, obstacles) is not { } name) return;
        if (all.Users.ContainsKey(name))
            throw BoltFile.Damaged($"it has the user {Quote(stored.Name)} twice");

        var user = all.Users[name] = new() { NoPassword = stored.Options is { NoPassword: true } };
        if (!user.NoPassword) user.Hash = Encoding.Latin1.GetString(stored.Hash.Span);
        if (user.Hash.Length > 0 && !Passwords.IsHash(user.Hash))
            obstacles.Add(
                $"The password of the user {Quote(stored.Name)} has no bcrypt hash with a cost of 4 to 15. "
                + "Set it again, with such a --bcrypt-cost.");

        foreach (var role in stored.Roles.Distinct())
        {
            var text = role.ToStringUtf8();
            user.Roles.Add(text);
            if (!Utf8.IsValid(role.Span) || !(text == Rights.Root || all.Roles.ContainsKey(text)))
                obstacles.Add(
                    $"The user {Quote(stored.Name)} has the role {Quote(role)}, which is missing or invalid. "
                    + "Revoke it.");
        }
    }

    private static string? NameOf(string kind, ByteString name, Obstacles obstacles)
    {
        var text = name.ToStringUtf8();
        if (Utf8.IsValid(name.Span) && text.Length is > 0 and <= AccountChanges.NameLengthMax) return text;

        obstacles.Add(
            $"The name of the {kind} {Quote(name)} is not 1 to {AccountChanges.NameLengthMax} characters in "
            + $"UTF-8. Delete the {kind}.");
        return null;
    }

    private static string Quote(ByteString bytes) => Obstacles.Quote(bytes.Span);
}
