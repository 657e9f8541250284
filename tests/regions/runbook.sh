# shellcheck shell=bash
# Reads commands and settings from the runbook. Only names, the password and PostgreSQL's version are filled in.

version="$(pg_ctl --version | grep -oE '[0-9]+' | sed -n 1p)"

# block HEADING [NUMBER]: prints the first code block under that heading, or that one, and records its use.
block() {
  echo "$1 ${2:-1}" >>"$RIG/blocks-used"
  awk -v heading="$1" -v wanted="${2:-1}" '
    /^```/ { inside = !inside; number += inside; next }
    !inside && sub(/^#+ /, "") { current = $0; number = 0 }
    inside && current == heading && number == wanted' "$RIG/regions.md" |
    sed "s/\([':]\)PASSWORD/\1password/; s/\b15\b/$version/g" | grep '' || fail "the runbook has no block ${2:-1} under '$1'"
}

# for_region REGION: the examples are written for the east.
for_region() { if [ "$1" = east ]; then cat; else sed 's/east/\x01/g; s/west/east/g; s/\x01/west/g'; fi; }

upstream_of() { awk -F '`' -v machine="$1" '/^\|/ && $2 == machine { print $4 }' "$RIG/regions.md"; }
