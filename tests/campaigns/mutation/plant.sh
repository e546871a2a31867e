# For scripts that plant a bug. It gives them the temporary folder $work.
# shellcheck shell=bash
work=$(mktemp -d)
planted=

unplant() {
  [ -z "$planted" ] || cp "$work/original" "$planted"
  planted=
}
trap 'unplant; rm -rf "$work"' EXIT

# plant FOLDER FILE TEXT REPLACEMENT: builds the package of a source file with a change, and copies it to a folder.
# The file gets its text back and a new time, so the next build is sound again.
plant() {
  local package source
  package=$(cut -d / -f 2 <<<"$2")
  source=$(<"$2")
  [[ $source == *"$3"* ]] || { echo "$2 no longer has the text: $3"; exit 1; }

  cp "$2" "$work/original"
  planted=$2
  printf '%s\n' "${source/"$3"/"$4"}" >"$2"
  dotnet build "src/$package" --no-restore --no-dependencies --nologo -v q >"$work/build" || { cat "$work/build"; exit 1; }
  unplant
  cp "src/$package/bin/Release/net11.0/$package.dll" "$1"
}
