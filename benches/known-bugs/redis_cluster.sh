#!/bin/sh
# Makes a cluster of three shards from six addresses: a primary, its replica, the next primary, and so on.
set -eu
seed=$1

id() { redis-cli -e -h "$1" cluster myid; }
knows() { redis-cli -e -h "$1" cluster nodes | grep -q "^$(id "$2")"; }

# The servers learn of all others by gossip.
introduce() {
    redis-cli -e -h "$1" cluster meet "$2" 6379
    until knows "$1" "$2" && knows "$2" "$1"; do sleep 0.1; done
}

for first in 0 5462 10924; do
    primary=$1 replica=$2
    shift 2
    redis-cli -e -h "$primary" cluster addslotsrange "$first" $((first < 10924 ? first + 5461 : 16383))
    introduce "$replica" "$primary"
    redis-cli -e -h "$replica" cluster replicate "$(id "$primary")"
    [ "$primary" = "$seed" ] || introduce "$primary" "$seed"
done
