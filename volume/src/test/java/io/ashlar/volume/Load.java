package io.ashlar.volume;

/** A host with a constant queue depth. */
final class Load {
    private static final long MILLI = FakeWorld.MILLI;
    private static final long SECOND = 1_000 * MILLI;

    private final FakeWorld world;
    final Front front;
    private final IoRequest request;
    long done;
    long refused;
    long longest;
    boolean isOver;

    Load(FakeWorld world, int node, String host, IoRequest request, int depth) {
        this.world = world;
        this.front = Front.login(world, node, host);
        this.request = request;
        front.sendUntilTaken(Front.read(request.volume(), 0, 512));
        for (int i = 0; i < depth; i++) {
            send();
        }
    }

    private void send() {
        front.on(() -> {
            long sent = world.nanos();
            front.connection.received(48, true);
            front.connection.submit(
                    request, front.connection.stamp(), result -> onAnswer(result, sent));
        });
    }

    private void onAnswer(IoResult result, long sent) {
        longest = Math.max(longest, world.nanos() - sent);
        if (result instanceof IoResult.Done) {
            done++;
        } else {
            refused++;
        }
        if (!isOver) {
            world.at(result instanceof IoResult.Done ? 0 : 10 * MILLI, this::send);
        }
    }

    /** Commands per second while the world runs for so long. */
    double rate(long nanos) {
        long before = done;
        for (long end = world.nanos() + nanos; world.nanos() < end; ) {
            world.run(Math.min(SECOND, end - world.nanos()));
            // What the fakes remember would not fit into memory.
            world.storage.applied.clear();
            world.nodes.values().forEach(node -> node.transport.sent.clear());
        }
        return (done - before) * 1e9 / nanos;
    }
}
