namespace RaftAkka.Etcd.Calls;

/// <summary>How current the accounts must be with which a method's calls begin.</summary>
internal enum Admission
{
    /// <summary>The method asks the store, which refuses the request if the accounts were old.</summary>
    Guarded,

    /// <summary>The method acts without the store, so it begins with the leader's accounts.</summary>
    Unguarded,

    /// <summary>
    /// The method reports on the own server, which operators need most when there is no leader. It then goes
    /// by the accounts that this server has, also after a restart.
    /// </summary>
    Local,

    /// <summary>The method is the login, or tells whether one is needed. So it needs none.</summary>
    Login,
}
