# shellcheck shell=bash
# Trains the ahead-of-time caches (JEP 514, 515) of a node and of the command; to be sourced. The caller defines
# training_cli, which runs the ashlar command of the build that is to use the caches.

TRAINING_ADDRESS=127.77.77.1

training_dev() {
    training_cli dev "$@" --dir "$TRAINING_DATA" || return 1
    echo "after $SECONDS s"
}

# Kills the nodes of a training that was interrupted. For the caller's EXIT trap, since they are detached.
abort_training() {
    local node
    [ -d "${TRAINING_DATA:-}" ] || return 0
    for node in 1 2 3; do
        training_dev kill-node $node > /dev/null 2>&1 || true
    done
    rm -rf "$TRAINING_DATA"
}

# start_training DIRECTORY SECONDS [OPTION...]: starts three secure nodes with these options of 'ashlar dev', and has
# the first serve reads and writes over both protocols at once, for SECONDS per workload. Call end_training even if it
# fails.
start_training() {
    local seconds=$2 other status=0
    TRAINING_DATA=$1
    shift 2
    abort_training
    training_dev --nodes 3 --address $TRAINING_ADDRESS --detach --secure --volume-size 64MiB --heap 512m \
        --jvm-option -XX:AOTCacheOutput=node.aot "$@" || return 1
    training_dev load --node 1 --seconds "$seconds" --protocol nvme & other=$!
    training_dev load --node 1 --seconds "$seconds" || status=1
    wait $other || status=1
    return $status
}

# retrain_cli FILE: replaces the command's cache by one with the classes for TLS, a node's configuration, the answers and
# transfers, if that succeeds. For between start_training and end_training.
retrain_cli() {
    local new=$TRAINING_DATA/cli.aot image=$TRAINING_DATA/image backups=$TRAINING_DATA/backups
    local key=--key-file=$TRAINING_DATA/backups.key
    head -c 16M /dev/urandom > "$image"
    mkdir "$backups"
    ASHLAR_LOGIN=$TRAINING_DATA/login.json ASHLAR_CACHE_OPTION=-XX:AOTCacheOutput=$new training_cli \
        status --local="$TRAINING_DATA/node1/node.yaml" -o json \; \
        volume import "$image" image \; volume export image "$image.copy" \; volume list \; \
        backup repository add backups "$backups" "$key" --yes \; \
        backup policy set image image --repository backups --wait \; \
        backup extract "$backups" image "$image.extracted" "$key" \
        && mv "$new" "$1"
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
