#!/usr/bin/env bash
# Builds what a year needs: both tools, and six releases of the template's application, from packed feeds.
# It prints the folder that has them. If that folder has a build of the same sources, it builds nothing.
#
#   tests/campaigns/year/build.sh WORK
set -eu -o pipefail
work=$(realpath -m "$1")
cd "$(dirname "$0")/../../.."
clone=$PWD here=$PWD/tests/campaigns/year
old_commit=513d23fc

hash_of() { git ls-files -z --cached --others --exclude-standard "$@" | xargs -0 cat | git hash-object --stdin | cut -c1-12; }
typed() { echo "\$ $*"; "$@"; }

# edit FILE OLD NEW
edit() {
  local text
  text=$(<"$1")
  [[ $text == *"$2"* ]] || { echo "$1 no longer has '$2'. Adapt $here/build.sh to the template."; exit 1; }
  printf '%s\n' "${text//"$2"/"$3"}" >"$1"
}

# new_application SOURCES FOLDER: packs the template of those sources, and makes an application of it.
new_application() {
  typed dotnet pack "$1/src/RaftAkka.Templates" -c Release -p:RunAnalyzers=false -v q -o "$2/feed"
  typed dotnet new install "$2"/feed/*.nupkg --debug:custom-hive "$2/templates"
  typed dotnet new raftakka -o "$2/Shop" --no-update-check --debug:custom-hive "$2/templates"
}

add_audit() {
  local app=$1
  cp "$here/Audit.cs" "$app"
  edit "$app/Program.cs" 'using RaftAkka.Hosting;' $'using RaftAkka.Cluster.Projections;\nusing RaftAkka.Hosting;'
  edit "$app/Program.cs" $'\n    }));' $'\n    }).WithProjection<Sales>("sales"));'
  edit "$app/Program.cs" 'app.Run();' $'app.MapAudit();\napp.Run();'
}

# The changelog's step for a projection that only writes to the journal. Otherwise each restore degrades its health.
declare_no_effects() { edit "$1/Program.cs" '<Sales>("sales")' '<Sales>("sales", options => options.HasExternalEffects = false)'; }

# An event gets another name and a new member.
change_event() {
  local app=$1
  sed -i 's/\bPlaced\b/OrderPlaced/' "$app"/{Order,OrderList}.cs
  edit "$app/Audit.cs" 'is Placed' 'is OrderPlaced'
  edit "$app/Order.cs" 'public sealed record OrderPlaced(int Amount)' \
    '[RaftAkka.Typed.StoredName("Placed")] public sealed record OrderPlaced(int Amount, string Currency = "EUR")'
}

# The view gets the tutorial's new column.
change_view() {
  local app=$1
  edit "$app/OrderList.cs" 'public int Amount { get; init; }' 'public int Amount { get; init; } public int Points { get; init; }'
  edit "$app/OrderList.cs" 'Amount = placed.Amount,' 'Amount = placed.Amount, Points = placed.Amount / 10,'
}

# A customer's state gets a member that its old events add to. Its snapshots lack it.
change_state() {
  local app=$1
  edit "$app/Customer.cs" 'int PaidOrders, long Spent)' 'int PaidOrders, long Spent, long Points = 0)'
  edit "$app/Customer.cs" 'state.Spent + bought.Amount)' 'state.Spent + bought.Amount, state.Points + (bought.Amount / 10))'
}

# Each command gets the id in its route as a header. The projection counts the events that have the right one,
# also those of a customer, which only a message can have brought there.
add_headers() {
  local app=$1
  edit "$app/Program.cs" 'var app = builder.Build();' 'builder.Services.AddHttpContextAccessor().AddEventHeaders(root => new()
{
    ["order"] = root.GetRequiredService<IHttpContextAccessor>().HttpContext?.GetRouteValue("id") as string,
});
var app = builder.Build();'
  edit "$app/Audit.cs" 'namespace Shop;' $'using RaftAkka.Persistence.Headers;\n\nnamespace Shop;'
  edit "$app/Audit.cs" 'return Task.CompletedTask;' 'var order = envelope.GetHeaders()["order"];
        if (envelope.Event is OrderPlaced && envelope.PersistenceId == $"order-{order}") context.Add("signed", 1);
        if (envelope.Event is Bought && order is not null) context.Add("passed", int.Parse(order[1..]));
        return Task.CompletedTask;'
  edit "$app/Audit.cs" 'Paid = await' 'Signed = await projections.GetTotalAsync("sales", "signed"),
                Passed = await projections.GetTotalAsync("sales", "passed"),
                Paid = await'
}

# publish FOLDER NUMBER. The year starts a hundred processes, so it pays to precompile them.
publish() {
  NUGET_PACKAGES=$work/nuget typed dotnet publish "$1/Shop/app" -v q --use-current-runtime -p:PublishReadyToRun=true \
    -p:RollForward=Major -o "$1/releases/$2"
}

build_old() {
  tests/compatibility/sources.sh $old_commit "$old/sources"
  new_application "$old/sources" "$old"
  add_audit "$old/Shop/app"
  publish "$old" 1
  rm -r "$old/sources"
}

build_new() {
  local app=$new/Shop/app tool change number=2
  for tool in RaftAkka.Tool RaftAkka.Persistence.Server; do
    typed dotnet publish src/$tool -c Release -p:RunAnalyzers=false -v q -o "$new/tools/$tool"
  done
  new_application "$clone" "$new"
  add_audit "$app"
  declare_no_effects "$app"
  mkdir "$new/releases" "$new/template"
  ln -s "$old/releases/1" "$new/releases/1"

  # NuGet would take another commit's packages of the same version from its cache.
  rm -rf "$work"/nuget/raftakka*

  # Release 2 is the code of release 1, with the present packages and that step of the changelog.
  mv "$app"/*.cs "$new/template"
  cp "$old"/Shop/app/*.cs "$app"
  declare_no_effects "$app"
  publish "$new" $number

  # The others are the present template, and each has one more change.
  rm "$app"/*.cs
  cp "$new"/template/*.cs "$app"
  for change in change_event change_view change_state add_headers; do
    $change "$app"
    publish "$new" $((++number))
  done
  rm -r "$app"/{bin,obj}
}

# once FOLDER FUNCTION
once() {
  [ ! -e "$1/built" ] || return 0
  rm -rf "$1"
  "$2" >&2
  touch "$1/built"
}

old=$work/builds/$old_commit-$(hash_of "$here/Audit.cs" "$here/build.sh" tests/compatibility/sources.sh)
new=$work/builds/$(hash_of src Directory.*.props "$here/Audit.cs" "$here/build.sh")
once "$old" build_old
once "$new" build_new
echo "$new"
