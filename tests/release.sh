#!/usr/bin/env bash
# Checks a release: runs the steps of tests/release/release-steps.txt in turn, and ends with a table of their results.
# That takes hours, and needs Debian, root, micromamba, the whole git history and an idle machine.
#
#   tests/release.sh                   all steps that have not passed on this commit, so a second call resumes
#   tests/release.sh STEP...           these steps, even if they have passed
#   tests/release.sh --list            only prints the names of the steps
#   tests/release.sh --check [COMMIT]  only prints the table, for this commit or another
#   tests/release.sh --gate            only the steps that a release must pass; --list or --check may follow
#
# Results and logs stay in out/release/COMMIT. The exit status is 0 if all steps that were asked for have passed
# on the commit, 1 if not, and 2 if the script refuses to begin.
set -u -o pipefail
cd "$(dirname "$0")/.." || exit 2
table=tests/release/release-steps.txt
records=out/release

refuse() { echo "$*" >&2; exit 2; }

# Fills 'steps' with the names, 'commands' with the lines of each step, and 'gate' with the gate's names.
read_table() {
  local line step names
  while IFS= read -r line || [ -n "$line" ]; do
    if [[ $line =~ ^\ *(#|$) ]]; then
      continue
    elif [[ $line == gate:* ]]; then
      read -ra names <<<"${line#gate:}"
      gate+=("${names[@]}")
      step=
    elif [[ $line =~ ^([a-z][a-z0-9-]*)\ +([^ ].*) ]]; then
      step=${BASH_REMATCH[1]}
      [ -z "${commands[$step]:-}" ] || refuse "$table has the step '$step' twice."
      steps+=("$step")
      commands[$step]=${BASH_REMATCH[2]}
    elif [[ -n ${step:-} && $line =~ ^\ +(.*) ]]; then
      commands[$step]+=$'\n'${BASH_REMATCH[1]}
    else
      refuse "$table has a line that is neither a step nor a further command: $line"
    fi
  done <"$table"
  [ ${#steps[@]} != 0 ] || refuse "$table has no steps."
  for step in "${gate[@]}"; do
    [ -n "${commands[$step]:-}" ] || refuse "The gate in $table names '$step', which is no step."
  done
}

# Succeeds if the files are exactly those of the commit.
is_at_commit() {
  local changes
  changes=$(git status --porcelain --untracked-files=normal) && [ -z "$changes" ] &&
    [ "$(git rev-parse HEAD)" = "$commit" ]
}

# record STEP RESULT SECONDS
record() {
  local file=$records/$commit/$1.result
  echo "$(date -u +%FT%TZ) $commit $2 $3" >"$file.new" && mv "$file.new" "$file" || exit 1
}

has_passed() { grep -qs "^[^ ]* $commit passed " "$records/$commit/$1.result"; }

# Prints the step's record for this commit, or else its latest one.
record_of() { cat "$records/$commit/$1.result" 2>/dev/null || sort "$records"/*/"$1.result" 2>/dev/null | tail -n 1; }

duration() { printf '%d:%02d:%02d' $(($1 / 3600)) $(($1 / 60 % 60)) $(($1 % 60)); }

row() { printf '%-20s %-28s %8s  %s\n' "$@"; }

print_results() {
  local step ran_on result seconds passed=0
  echo
  row step result time commit
  for step in "${steps[@]}"; do
    if ! read -r _ ran_on result seconds < <(record_of "$step"); then
      row "$step" "not run" - -
      continue
    fi
    [ "$ran_on" = "$commit" ] || result+=" on another commit"
    row "$step" "$result" "$(duration "$seconds")" "${ran_on:0:8}"
    if has_passed "$step"; then passed=$((passed + 1)); fi
  done
  echo
  echo "$passed of ${#steps[@]} steps have passed on ${commit:0:8}. The logs are in $records/$commit."
}

# Ends the running step with all its processes. Its status does not count: some programs end well on a signal.
interrupt() {
  trap '' INT TERM HUP
  local job
  for job in $(jobs -p); do kill -TERM -- "-$job" 2>/dev/null || kill -TERM "$job"; done
  wait
  print_results
  exit 1
}

run() {
  local step=$1 log=$records/$commit/$1.log began=$SECONDS result=passed
  echo "== $step"

  # This record stays if the script is killed.
  record "$step" unfinished 0

  # The step is a process group of its own. A background job ignores SIGINT, which the tests of Ctrl+C need.
  setsid env --default-signal=HUP,INT,QUIT bash -eu -o pipefail -c ". tests/release/release-functions.sh; ${commands[$step]}" \
    </dev/null >"$log" 2>&1 &
  wait $! || result=failed
  if ! is_at_commit; then
    result=failed
    { echo "The files have changed during this step:"; git status --short; } >>"$log"
  fi

  record "$step" $result $((SECONDS - began))
  [ $result = passed ] || tail -n 20 "$log"
  echo "== $step $result after $(duration $((SECONDS - began)))"
}

declare -A commands
steps=() gate=()
read_table
if [ "${1:-}" = --gate ]; then
  [ ${#gate[@]} != 0 ] || refuse "$table has no gate. Name its steps in a line that begins with 'gate:'."
  steps=("${gate[@]}")
  shift
fi
asked=("${steps[@]}")
revision=HEAD

case ${1:-} in
  '') mode=resume ;;
  --list) printf '%s\n' "${steps[@]}"; exit ;;
  --check) mode=check revision=${2:-HEAD} ;;
  -*) refuse "Usage: tests/release.sh [--gate] [STEP... | --list | --check [COMMIT]]" ;;
  *) mode=chosen asked=("$@") ;;
esac
for step in "${asked[@]}"; do
  [[ -n $step && -n ${commands[$step]:-} ]] || refuse "There is no step '$step'. 'tests/release.sh --list' names them."
done
commit=$(git rev-parse --quiet --verify "$revision^{commit}") ||
  refuse "Results belong to a commit, and git does not know '$revision' here."

if [ $mode != check ]; then
  is_at_commit || refuse "Results belong to a commit. Commit or stash these changes:"$'\n'"$(git status --short)"
  mkdir -p "$records/$commit"
  trap interrupt INT TERM HUP

  # With these variables, the scripts would check other builds than those of this commit, or check less.
  unset RAFTAKKA RAFTAKKA_JOURNAL SHOP WALLETS YEAR_BUILD YEAR_DRIVER BUILT MANIFESTS REQUESTS TESTS STORIES VERBS

  for step in "${asked[@]}"; do
    if [ $mode = resume ] && has_passed "$step"; then continue; fi
    run "$step"
    is_at_commit || { print_results; echo "The files have changed, so no further step runs."; exit 1; }
  done
fi

print_results
for step in "${asked[@]}"; do has_passed "$step" || exit 1; done
