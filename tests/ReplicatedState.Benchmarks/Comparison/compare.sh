#!/usr/bin/env bash
# Prints the table of docs/performance.md: three nodes of each system run on this machine, and the systems take turns.
# Usage: [SYSTEMS="grpc tcp etcd"] [ROWS=writes] [STEPS="16 256"] [SECS=2] [BYTES=256] [PROFILE=tcp] [TMPDIR=/var/tmp] compare.sh [rounds]
# ROWS and STEPS choose rows by their beginning and their clients, SECS is how long a system is measured in a row and round,
# BYTES is the size of a value, PROFILE names .NET systems to profile after the rounds, and TMPDIR is on the measured disk.
# WRITERS=16 adds clients that write during the rows of reads, and FOLLOWER=1 sends the reads to a follower.
# INSTANCES=64 gives this project so many machine instances, among which the rows "own" divide their keys.
# BASELINE names the system that the ratios compare with, instead of dotnext.
# The systems grpc and tcp are this project; so are journal (tcp with that store), native (journal, compiled ahead of time),
# lean (journal, with the collector set to save memory), and, only on request, direct (journal, with a session in place of the client),
# unsynced (tcp, acknowledging before it syncs), spinning (grpc, with .NET's default for its thread pool), uncapped (journal, with
# .NET's default for the heap's youngest generation) and merging (grpc, with small memory segments).
set -euo pipefail
cd "$(dirname "$0")/.."
systems=${SYSTEMS:-grpc tcp journal native lean dotnext kommander etcd hashicorp bare unreplicated} steps=${STEPS:-[0-9]+}
refuse() { echo "$1" >&2; exit 1; }
build() { dotnet build "$1" -c Release --nologo -v quiet >&2; }

[[ ${BYTES:-256} =~ ^[1-9][0-9]{0,5}$ ]] || refuse 'BYTES is a number from 1 to 999999.'
[[ ${INSTANCES:-1} =~ ^[1-9][0-9]{0,2}$ ]] || refuse 'INSTANCES is a number from 1 to 999.'
[[ -z ${BASELINE:-} || " $systems " == *" $BASELINE "* ]] || refuse 'BASELINE must be one of SYSTEMS.'
[ -z "$(ss -Hltn 'sport >= :23700 and sport < :23820')" ] || refuse 'Another process listens on a port from 23700 to 23819. End it first.'
[ -z "${PROFILE:-}" ] || perf stat -a -e cpu-clock true &>/dev/null || refuse 'PROFILE needs perf (apt-get install linux-perf), and root.'
# Not /tmp, which may be in memory, where a sync costs nothing.
data=$(mktemp -d -p "${TMPDIR:-/var/tmp}")
trap '{ kill -9 $(jobs -pr); wait; } 2>/dev/null || true; rm -rf "$data"' EXIT

for system in $systems; do
  case $system in
    grpc | tcp | journal | lean | direct | unsynced | spinning | uncapped | merging | dotnext | kommander | bare | unreplicated) ;;
    native) dotnet publish KvNode -c Release -p:Native=true -o "$data/native" --nologo -v quiet >&2 ;;
    etcd) command -v etcd >/dev/null || refuse 'etcd is missing: apt-get install etcd-server' ;;
    hashicorp) (cd HashicorpNode && GO111MODULE=off GOPATH=/usr/share/gocode go build -o "$data/hashicorp") ||
      refuse 'hashicorp/raft is missing: apt-get install golang-go golang-github-hashicorp-raft-boltdb-dev' ;;
    *) refuse "There is no system '$system'." ;;
  esac
done
build KvNode
build Comparison
[[ ! $systems =~ dotnext|kommander|bare|unreplicated ]] || build OtherNode

# Becomes node $2 of system $1, which serves the load from port $3 on, and its peers from five ports above.
run() {
  local peers=$(($3 + 5)) url=http://127.0.0.1 ours=KvNode/bin/Release/net11.0/KvNode.dll
  local place=("$2" "$peers" "$3" 3 "$data/$1$2")
  export CONSENSUS_ADVANCED__ENABLE_LEASED_READS=true
  [ -z "${INSTANCES:-}" ] || export KV_IDLE_INSTANCES=$((INSTANCES - 1))
  # Lets perf name compiled methods. Every system gets it, so that the ratios stay fair.
  [ -z "${PROFILE:-}" ] || export DOTNET_PerfMapEnabled=3 DOTNET_EnableWriteXorExecute=0 DOTNET_PerfMapShowOptimizationTiers=0
  case $1 in
    grpc | tcp) exec dotnet "$ours" "${place[@]}" --transport "$1" ;;
    journal) CONSENSUS_STORAGE__TYPE=journal exec dotnet "$ours" "${place[@]}" --transport tcp ;;
    lean) DOTNET_GCGen0MaxBudget=400000 DOTNET_GCConserveMemory=7 CONSENSUS_STORAGE__TYPE=journal \
      exec dotnet "$ours" "${place[@]}" --transport tcp ;;
    direct) KV_DIRECT=true CONSENSUS_STORAGE__TYPE=journal exec dotnet "$ours" "${place[@]}" --transport tcp ;;
    unsynced) CONSENSUS_STORAGE__SYNC_WRITES=false exec dotnet "$ours" "${place[@]}" --transport tcp ;;
    spinning) DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0x400 exec dotnet "$ours" "${place[@]}" --transport grpc ;;
    uncapped) DOTNET_GCGen0MaxBudget=0 CONSENSUS_STORAGE__TYPE=journal exec dotnet "$ours" "${place[@]}" --transport tcp ;;
    merging) CONSENSUS_STORAGE__BADGER_OPTIONS__MEM_TABLE_SIZE=2MiB CONSENSUS_STORAGE__BADGER_OPTIONS__NUM_MEM_TABLES=2 \
      exec dotnet "$ours" "${place[@]}" --transport grpc ;;
    native) CONSENSUS_STORAGE__TYPE=journal exec "$data/native/KvNode" "${place[@]}" --transport tcp ;;
    hashicorp) exec "$data/hashicorp" "$2" "$peers" "$3" "$data/$1$2" ;;
    etcd) exec etcd --name "n$2" --data-dir "$data/$1$2" --logger zap --log-level error \
      --listen-client-urls "$url:$(($3 + $2))" --advertise-client-urls "$url:$(($3 + $2))" \
      --listen-peer-urls "$url:$((peers + $2))" --initial-advertise-peer-urls "$url:$((peers + $2))" \
      --initial-cluster "n0=$url:$peers,n1=$url:$((peers + 1)),n2=$url:$((peers + 2))" ;;
    *) exec dotnet OtherNode/bin/Release/net11.0/OtherNode.dll "${place[@]}" "$1" ;;
  esac
}

clusters=() port=23700
for system in $systems; do
  clusters+=("$system,$port")
  for node in 0 1 2; do
    run "$system" "$node" "$port" &>"$data/$system$node.log" &
    clusters[-1]+=",$!"
    [ "$system" != unreplicated ] || break
  done
  port=$((port + 10))
done

dotnet Comparison/bin/Release/net11.0/Comparison.dll "${1:-3}" "${SECS:-2}" "^(?=${ROWS:-}).* (${steps// /|})\$" "$data" "${clusters[@]}" ||
  refuse "$(tail -n 5 "$data"/*.log)"
