#!/usr/bin/env bash
# Judges the same history by tribunal, AWDIT and Plume, whole processes one after the other, and prints a table.
#
#   checker/transactions/benches/peers.sh AWDIT PLUME.jar [OPERATIONS] [SHAPE]
#
# AWDIT: the program that `cargo build --release` makes of https://github.com/lassemoldrup/AWDIT; PLUME.jar: what `mvn package` makes of
# the folder Plume in https://github.com/dracoooooo/Plume-Artifacts. Either may be "-". Needs GNU time.
set -euo pipefail
awdit=${1:?the program of AWDIT, or -} plume=${2:?the jar of Plume, or -} operations=${3:-1000000} shape=${4:-causal}
limit=${LIMIT:-300}
cd "$(dirname "$0")/../../.."
cargo build --release --quiet
history=$(mktemp --suffix=.txt) cost=$(mktemp) said=$(mktemp)
trap 'rm -f "$history" "$cost" "$said"' EXIT
cargo bench --quiet --package tribunal-transactions --bench levels -- "$shape" "$operations" text untimed >"$history"
echo "$operations operations, shape $shape, $(nproc) cores, $(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -1)"

# Who, what it calls the level, the words of a history that holds, the command.
row() {
    local who=$1 level=$2 good=$3
    shift 3
    /usr/bin/time --format '%e %U %M' --output "$cost" timeout "$limit" "$@" >"$said" 2>&1 || true
    local verdict='no answer'
    grep -qi 'violat\|inconsistent\|reject' "$said" && verdict=violated
    grep -q "$good" "$said" && verdict=consistent
    tail -1 "$cost" | awk -v who="$who" -v level="$level" -v verdict="$verdict" \
        '{ printf "| %-8s | %-36s | %7.2f | %7.2f | %6.0f MB | %s |\n", who, level, $1, $2, $3 / 1024, verdict }'
}

echo '| checker | level | seconds | processor | peak | verdict |'
echo '| --- | --- | --- | --- | --- | --- |'
for levels in strong-session-monotonic-atomic-view:read-committed:RC strong-session-read-atomic:read-atomic:RA \
    transactional-causal:causal:TCC; do
    IFS=: read -r ours theirs short <<<"$levels"
    row tribunal "$ours" consistent target/release/tribunal check --input-format plume --model "$ours" "$history"
    [ "$awdit" = - ] || row AWDIT "$theirs" '^Consistent' "$awdit" check -i "$theirs" "$history"
    [ "$plume" = - ] || row Plume "$short" ACCEPT java -Xmx12g -jar "$plume" -t PLUME -i "$short" "$history"
done
