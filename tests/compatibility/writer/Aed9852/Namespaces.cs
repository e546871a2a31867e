// The shared files import these namespaces, which later releases split off.
namespace RaftAkka.KeyValue.Data
{
}

namespace RaftAkka.Protocol.Membership
{
}
