# shellcheck shell=bash
# Functions that install the programs which the checks need, from Debian and from conda-forge.
# Each does nothing if its program is there, and fails with a reason if it cannot install it.
#
#   . tests/release/tools.sh

tools_cache=${XDG_CACHE_HOME:-$HOME/.cache}/raftakka

# Debian has ip, tc and iptables in folders that an ordinary user's PATH lacks.
export PATH=$PATH:/usr/sbin:/sbin

# debian PACKAGE...
debian() {
  local package missing=() sudo=""
  for package in "$@"; do
    [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} != 0 ] || return 0

  command -v apt-get >/dev/null || { echo "There is no apt-get to install ${missing[*]}." >&2; return 1; }
  [ "$(id -u)" = 0 ] || sudo=sudo
  $sudo apt-get update -qq &&
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# conda_forge FOLDER PACKAGE...
conda_forge() {
  command -v micromamba >/dev/null || { echo "Install micromamba, which installs ${*:2}." >&2; return 1; }
  micromamba create --yes --quiet --prefix "$1" --channel conda-forge "${@:2}"
}

# Puts SeaweedFS's program weed on the PATH. It is the S3 server of the tests.
seaweed() {
  local folder=$tools_cache/seaweedfs-4.18
  export PATH=$PATH:$folder/bin
  command -v weed >/dev/null || conda_forge "$folder" seaweedfs=4.18
}

# Installs Kubernetes (600 MB) into the folder KUBERNETES, and exports that variable.
kubernetes() {
  export KUBERNETES=${KUBERNETES:-$tools_cache/kubernetes-1.34}
  debian python3 openssl || return
  [ -x "$KUBERNETES/bin/kube-apiserver" ] || conda_forge "$KUBERNETES" kubernetes-server=1.34 kubernetes-client=1.34
}

# Unpacks etcd 3.5 of Debian 13, and exports its folder as NEWER_ETCD. Debian 12 has 3.4, without etcdutl.
# apt reads the other release's list into a folder of its own, so the system stays as it is.
newer_etcd() {
  local folder=$tools_cache/etcd-trixie package
  export NEWER_ETCD=${NEWER_ETCD:-$folder/usr/bin}
  [ ! -x "$NEWER_ETCD/etcdutl" ] || return 0

  local apt=(apt-get -qq -o "Dir::Etc::SourceList=$folder/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$folder/lists" -o "Dir::Cache=$folder/cache" -o APT::Sandbox::User=root)
  mkdir -p "$folder/lists/partial" "$folder/cache/archives/partial"
  echo "deb http://deb.debian.org/debian trixie main" >"$folder/sources.list"
  "${apt[@]}" update && (cd "$folder" && "${apt[@]}" download etcd-server etcd-client) || return
  for package in "$folder"/*.deb; do dpkg-deb --extract "$package" "$folder" || return; done
}
