#!/usr/bin/env bash
# Runs one round of compare.sh several times, and prints the median and the range of each figure. It takes the same variables.
# Identical clusters differ in speed for as long as their processes live. Only new processes show by how much.
# Usage: repeat.sh [runs]
set -euo pipefail
runs=${1:-5} tables=
[[ $runs =~ ^[1-9][0-9]*$ ]] || { echo 'Usage: repeat.sh [runs]' >&2; exit 2; }
for ((run = 1; run <= runs; run++)); do
  echo "run $run of $runs" >&2
  tables+=$(PROFILE='' "$(dirname "$0")/compare.sh" 1)$'\n\n'
done

LC_ALL=C awk -F '|' '
  function insert(cell, figure,   i) {
    for (i = ++count[cell]; i > 1 && sorted[cell, i - 1] + 0 > figure + 0; i--)
      sorted[cell, i] = sorted[cell, i - 1]
    sorted[cell, i] = figure
  }
  function describe(cell,   n) {
    n = count[cell]
    return n ? sorted[cell, int((n + 1) / 2)] " (" sorted[cell, 1] " to " sorted[cell, n] ")" : ""
  }
  NF == 0 { line = 0; next }
  ++line == 1 { table = $2 }
  !((table, $2) in rowOf) { rowOf[table, $2] = ++rows; text[rows] = $0; lineOf[rows] = line }
  line > 2 { for (i = 3; i < NF; i++) if (split($i, words, " ")) insert(rowOf[table, $2] SUBSEP i, words[1]) }
  END {
    OFS = FS
    for (row = 1; row <= rows; row++) {
      if (row > 1 && lineOf[row] == 1) print ""
      $0 = text[row]
      if (lineOf[row] > 2) for (i = 3; i < NF; i++) $i = " " describe(row SUBSEP i) " "
      print
    }
  }' <<<"$tables"
