# shellcheck shell=bash
# Trains a node's ahead-of-time cache (JEP 514, 515); to be sourced. The caller defines training_cli, which runs the
# ashlar command of the build that is to use the cache.

TRAINING_ADDRESS=127.77.77.1

training_dev() {
    training_cli dev "$@" --dir "$TRAINING_DATA" || return 1
    echo "after $SECONDS s"
}

# start_training DIRECTORY SECONDS [OPTION...]: starts three nodes with these options of 'ashlar dev', and has the first
# serve reads and writes over both protocols at once, for SECONDS per workload. Call end_training even if it fails.
start_training() {
    local seconds=$2 other status=0
    TRAINING_DATA=$1
    shift 2
    rm -rf "$TRAINING_DATA"
    training_dev --nodes 3 --address $TRAINING_ADDRESS --detach --volume-size 64MiB --heap 512m \
        --jvm-option -XX:AOTCacheOutput=node.aot "$@" || return 1
    training_dev load --node 1 --seconds "$seconds" --protocol nvme & other=$!
    training_dev load --node 1 --seconds "$seconds" || status=1
    wait $other || status=1
    return $status
}

# end_training FILE: a node writes its cache when it exits. The first node's becomes FILE, and the others are killed.
end_training() {
    local ending status=0
    training_dev stop-node 1 --timeout 300 & ending=$!
    training_dev kill-node 2 || true
    training_dev kill-node 3 || true
    wait $ending || training_dev kill-node 1 || true
    mv "$TRAINING_DATA/node1/node.aot" "$1" || status=1
    rm -rf "$TRAINING_DATA"
    return $status
}
