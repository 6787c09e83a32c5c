#!/bin/sh
# Creates the cluster from the given addresses, or runs an action of an administrator on the local server.
set -eu
action=$1
shift

case $action in
create)
    valkey-cli --cluster create "$@" --cluster-replicas 1 --cluster-yes
    # The command returns before the servers accept writes, and before the replicas have their first copy.
    for server; do
        until valkey-cli -u "redis://$server" cluster info | grep -q cluster_state:ok; do sleep 0.5; done
        until valkey-cli -u "redis://$server" role | grep -qxE 'master|connected'; do sleep 0.5; done
    done
    ;;
failover)
    # Only a replica accepts this command. It takes over when it has all writes of its primary.
    valkey-cli -e cluster failover
    ;;
migrate)
    # Moves the slot of a random local key to another primary. This needs Valkey 9, and only a primary accepts it.
    slot=$(valkey-cli -e cluster keyslot "$(valkey-cli -e randomkey)")
    target=$(valkey-cli -e cluster nodes | awk '$3 == "master" { print $1 }' | shuf -n 1)
    valkey-cli -e cluster migrateslots slotsrange "$slot" "$slot" node "$target"
    ;;
*)
    echo "unknown action $action" >&2
    exit 2
    ;;
esac
