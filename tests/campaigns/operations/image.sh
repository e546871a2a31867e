#!/usr/bin/env bash
# Builds two container images and runs them: that of docs/deployment/Containerfile, and that of the template's application.
# Needs root, buildah, debootstrap, docker-registry, and the feeds of Debian and NuGet. It needs no container engine.
#
#   tests/campaigns/operations/image.sh
#
# It pulls no image. In place of Microsoft's two bases, it makes Debian with this machine's .NET, and gives that their names and
# their user. buildah runs each container in a chroot, so no limit of a cgroup applies.
source "$(dirname "$0")/cluster.sh"
files=$root/docs/deployment
{ read -r sdk_base && read -r runtime_base; } < <(awk '$1 == "FROM" { print $2 }' "$files/Containerfile")

# The images and containers end with the script.
export BUILDAH_ISOLATION=chroot CONTAINERS_STORAGE_CONF=$work/storage.conf
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s"\nrunroot = "%s"\n' "$work"/storage "$work"/storage-run >"$CONTAINERS_STORAGE_CONF"

make_bases() {
  local dotnet base system=${XDG_CACHE_HOME:-$HOME/.cache}/raftakka/debian-base
  dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
  if [ ! -d "$system" ]; then
    rm -rf "$system.new"
    mkdir -p "$system.new"
    debootstrap --variant minbase --include ca-certificates,libicu72,libssl3,tzdata bookworm "$system.new" >"$work/debootstrap.log"
    rm "$system.new"/var/cache/apt/archives/*.deb
    mv "$system.new" "$system"
  fi

  base=$(buildah from scratch)
  cp -a "$system/." "$(buildah mount "$base")"
  for part in dotnet host shared; do buildah copy --quiet "$base" "$dotnet/$part" "/usr/share/dotnet/$part"; done
  buildah run "$base" sh -ec 'ln -s /usr/share/dotnet/dotnet /usr/bin; useradd --uid 1654 --create-home app'
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin --env APP_UID=1654 \
    --env ASPNETCORE_HTTP_PORTS=8080 --env DOTNET_RUNNING_IN_CONTAINER=true "$base"
  buildah commit --quiet "$base" "$runtime_base"
  buildah copy --quiet "$base" "$dotnet" /usr/share/dotnet

  # In a chroot, the SDK's servers would outlive their step, and serve the next one without its mounts.
  buildah config --env MSBUILDDISABLENODEREUSE=1 --env UseSharedCompilation=false "$base"
  buildah commit --quiet --rm "$base" "$sdk_base"
}

# The build reaches NuGet's feed as this machine does, and shares its downloads.
build_tools() {
  local nuget=$HOME/.nuget
  buildah build --pull-never --tag raftakka --file "$files/Containerfile" --volume /etc/ssl/certs:/etc/ssl/certs:ro \
    --volume "$nuget/NuGet:/root/.nuget/NuGet:ro" --volume "${NUGET_PACKAGES:-$nuget/packages}:/root/.nuget/packages" "$root"
}

# The SDK takes its base from a registry, and pushes the image there. So this runs the manifest's command with one of its own.
build_shop() {
  local registry=10.0.0.100:5000 arguments
  local -x NUGET_PACKAGES=$work/packages DOTNET_CLI_HOME=$work/sdk DOTNET_CONTAINER_INSECURE_REGISTRIES=$registry
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $work/registry } }, http: { addr: '$registry' } }" >"$work/registry.yaml"
  docker-registry serve "$work/registry.yaml" >"$work/registry.log" 2>&1 &
  eventually buildah push --tls-verify=false "$runtime_base" "$registry/base:1"

  arguments=$(sed -n "s/=REGISTRY/=$registry/; s/^#   dotnet publish //p" "$files/kubernetes-application.yaml")
  (cd "$work/Shop" && dotnet publish $arguments --no-restore -v quiet -p:ContainerBaseImage="$registry/base:1" -p:ContainerUser=1654)
  buildah pull --quiet --tls-verify=false "$registry/$shop"
  buildah tag "$registry/$shop" "$shop"
}

if [ -z "${RAFTAKKA_ISOLATED:-}" ]; then
  make_bases
  build_tools
  ok "Containerfile builds"
  SHOP='' publish_shop
fi
RAFTAKKA=unused isolate "$@"
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
shop=$(sed -n 's/^ *image: //p' "$files/kubernetes-application.yaml")
build_shop
ok "the command in kubernetes-application.yaml builds the template's image"

for n in 1 2 3; do echo "10.0.0.$n n$n shop-$((n - 1)).nodes"; done >"$work/hosts"
install -d -o 1654 "$work/secrets"

# use IMAGE: the functions below then run that image, with its user, its variables and its folder.
use() {
  container=$(buildah from --pull-never "$1")
  config() { buildah inspect --format "{{range .OCIv1.Config.$1}}{{.}} {{end}}" "$container"; }
  entrypoint=$(config Entrypoint) command=$(config Cmd)
}

# inside N COMMAND...: on machine N, without capabilities, and with the options in "options".
inside() {
  exec ip netns exec "n$1" buildah run --network host --cap-drop ALL --no-hosts --volume "$work/hosts:/etc/hosts:ro" \
    --volume "$work/secrets:/run/secrets/shop:ro" "${options[@]}" "$container" "${@:2}"
}

# contain N HOSTNAME VOLUME COMMAND...
contain() {
  install -d -m 700 -o 1654 "$work/$3"
  (options+=(--hostname "$2" --volume "$work/$3:/data") && inside "$1" "${@:4}") >>"$work/$3.log" 2>&1 &
  nodes[$1]=$!
}

# An engine passes SIGTERM on to the container's process, and buildah does not. That process is its last descendant.
stop() {
  local process=${nodes[$1]} child
  while child=$(pgrep --oldest --parent "$process"); do process=$child; done
  kill "$process"
  wait "${nodes[$1]}" || fail "container $1 ended with status $?"
}

run() { (inside 4 "$@"); }
prints() { [ "$("${@:2}")" = "$1" ]; }
secret=RAFTAKKA_SECRET_FILE=/run/secrets/shop/secret

use raftakka
options=(--volume "$files/compose.conf:/etc/raftakka/node.conf:ro")
prints 1654 run id -u || fail "the image does not run as user 1654"
run raftakka secret >"$work/secrets/secret"
options+=(--env "$secret")
for n in 1 2 3; do contain "$n" "n$n" "store$n" $entrypoint $command; done
eventually run raftakka init --seed n1:4051
ready 1 2 3
run raftakka put greeting hello --seed n1:4051
if run env -u RAFTAKKA_SECRET_FILE raftakka get greeting --seed n1:4051 --timeout 3s 2>/dev/null; then
  fail "a client without the secret has read a key"
fi
for n in 1 2 3; do stop "$n"; done
for n in 1 2 3; do contain "$n" "n$n" "store$n" $entrypoint $command; done
eventually prints hello run raftakka get greeting --seed n2:4051
for n in 1 2 3; do stop "$n"; done
ok "the image runs three servers with a secret, which keep a key through a restart"

options+=(--env CLUSTER_ID=journal)
for n in 1 2 3; do contain "$n" "n$n" "journal$n" raftakka-journal $command; done
eventually run raftakka-journal init --seed n1:4051
ready 1 2 3
run raftakka-journal purge --seed n1:4051
for n in 1 2 3; do stop "$n"; done
ok "the image runs three servers of a journal"

tools=$container manifest=$files/kubernetes-application.yaml
use "$shop"
sed -n '/^---/q; /^    /p' "$manifest" >"$work/shop.conf"
options=(--volume "$work/shop.conf:/etc/shop/node.conf:ro" --env SERVICE=nodes)
options+=($(sed -n 's/^ *- { name: \(.*\), value: \(.*\) }/--env \1=\2/p' "$manifest" | tr -d '"'))
options+=(--env "RaftCluster__InitializeUntil=$(date --utc --date tomorrow +%F)")
call() { curl --silent --noproxy '*' --fail-with-body -X "$1" "http://10.0.0.$2:8080/$3"; }
for n in 1 2 3; do contain "$n" "shop-$((n - 1))" "shop$n" $entrypoint $command; done
for n in 1 2 3; do eventually call GET "$n" ready; done
call PUT 1 'orders/apples?amount=30' >/dev/null
call POST 2 orders/apples/pay >/dev/null
prints '"Paid"' call GET 3 orders/apples/status || fail "the order is not paid"

container=$tools options=(--env "$secret")
run raftakka-journal ids --seed shop-0.nodes:4051 | grep order-apples >/dev/null || fail "the tool does not list the order"
for n in 1 2 3; do stop "$n"; done
ok "the template's image runs three instances with the manifest's variables, and the tools' image reads their journal"
