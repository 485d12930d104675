package io.ashlar.metadata.recovery;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Says to which generations a device belongs (docs/dev/protocol.md, "Stamps"). It is stored on the
 * device.
 *
 * @param generation the one in which the device was last used
 * @param planned those whose recoveries have listed it since
 */
public record Stamp(long generation, List<Long> planned) {
    public Stamp {
        planned = List.copyOf(planned);
    }

    public static Stamp of(long generation) {
        return new Stamp(generation, List.of());
    }

    /** The stamp after a recovery has listed the device. */
    public Stamp planning(long next) {
        return new Stamp(generation, Stream.concat(planned.stream(), Stream.of(next)).toList());
    }

    /**
     * Prepares the device for its use in a generation, which ends its part in all others. Can be
     * repeated after a crash.
     *
     * @param write stores a stamp durably
     * @param adopt adapts the replicas to the recovered state
     */
    public void enter(long next, Consumer<Stamp> write, Runnable adopt) {
        if (planned.contains(next)) {
            write.accept(of(next).planning(next));
            adopt.run();
        }
        write.accept(of(next));
    }
}
