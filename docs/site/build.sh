#!/usr/bin/env bash
# Builds the manual and the API reference as a searchable site in out/site. Each warning fails it, such as a dead link.
# Arguments go to DocFX, so --serve also serves the site.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

# DocFX reads copies of the pages. The repository's tests skip folders named obj.
pages=docs/site/obj/pages

# A relative link in either form, [text](target) or [text]: target. The second group is the target without its anchor.
link='(\]\(|^\[[^]]+\]: )([^):# ]+)([)#]|$)'

fail() {
  echo "$1" >&2
  exit 1
}

# A browser would download a source file, so each linked one becomes a page. The search leaves those out.
add_source() {
  local file=$1
  mkdir -p "$pages/$(dirname "$file")"
  cat >"$pages/$file.md" <<END
---
_noindex: true
layout: landing
---
# $(basename "$file")

\`$file\`

~~~~${file##*.}
$(cat "$file")
~~~~
END
}

# Copies a page, and everything that it links to.
add_page() {
  local page=$1 target file
  [ ! -e "$pages/$page" ] || return 0
  mkdir -p "$pages/$(dirname "$page")"

  # Each target gets the ending of a page. Pages and pictures then lose it again.
  sed -E -e "s/$link/\1\2.md\3/g" -e 's/\.(md|png|svg|gif)\.md/.\1/g' "$page" >"$pages/$page"

  for target in $(grep -oE "$link" "$page" | sed -E "s/$link/\2/" | sort -u); do
    file=$(realpath -m --relative-to=. "$(dirname "$page")/$target")
    [ -f "$file" ] || fail "$page links to $target, which is no file. Correct the link."
    case $file in
      *.md) add_page "$file" ;;
      *.png | *.svg | *.gif) cp --parents "$file" "$pages" ;;
      *) add_source "$file" ;;
    esac
  done
}

# The README's table is the only list of the pages. Its bold words become chapters, and its links their entries.
manual_contents() {
  sed -n '/^## The manual$/,$p' README.md |
    grep -oE '\*\*[^*]+\*\*|\[[^]]+\]\(docs/[^)#]+\)' |
    sed -E -e 's/^\*\*(.*)\*\*$/# \1/' -e 's/^(\[.*\]\()docs\//## \1/'
}

# The index for language models (llmstxt.org) has the same chapters. It links to the pages' Markdown.
llms_index() {
  echo '# RaftAkka'
  echo
  awk 'NR > 2 { if ($0 == "") exit; print "> " $0 }' README.md
  manual_contents | sed -E -e 's/^# (.*)/\n## \1\n/' -e t -e 's/^## (\[.*\]\()/- \1docs\//'
}

add_navigation() {
  local page
  cp docs/site/toc.yml "$pages"
  manual_contents >"$pages/docs/toc.md"
  for page in $(find docs \( -name bin -o -name obj \) -prune -o -name '*.md' -printf '%P\n'); do
    grep -qF "($page)" "$pages/docs/toc.md" ||
      fail "The navigation lacks docs/$page. Add it to the table under \"The manual\" in README.md."
  done
}

rm -rf "$pages" out/site
add_page README.md
add_page CHANGELOG.md
add_navigation
mv "$pages/README.md" "$pages/index.md"
cp --parents src/icon.png "$pages"

# DocFX adds its files to these.
mkdir -p out/site
llms_index >out/site/llms.txt
(cd "$pages" && find . -name '*.md' -exec cp --parents -t ../../../../out/site {} +)

dotnet tool restore
dotnet build docs/site -c Release --nologo -v q
dotnet docfx docs/site/docfx.json --warningsAsErrors "$@"
