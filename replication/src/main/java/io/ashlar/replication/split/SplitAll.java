package io.ashlar.replication.split;

import io.ashlar.common.PgId;
import io.ashlar.common.Striping;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Opens a group on one device, after splitting its replicas on the node's other devices too. Those
 * are stale for the group, but a child's configuration may name their device.
 *
 * @param executor runs the steps, which may block, and the callbacks
 * @param onChild receives each child that a device now stores
 */
public record SplitAll(
        PgId pg, Striping striping, Executor executor, BiConsumer<PgId, SplitDevice> onChild) {

    /** See {@link SplitDevice#open}. */
    public void open(SplitDevice chosen, List<SplitDevice> devices, Consumer<Boolean> done) {
        for (SplitDevice other : devices) {
            if (other != chosen
                    && other.failure().isEmpty()
                    && striping.isSplit()
                    && storedCount(other) < striping.count()) {
                open(
                        other,
                        isOpen -> {
                            if (isOpen) {
                                open(chosen, devices, done);
                            } else {
                                done.accept(false);
                            }
                        });
                return;
            }
        }
        open(chosen, done);
    }

    private int storedCount(SplitDevice device) {
        return device.storedGroupCount(pg).orElse(striping.count());
    }

    private void open(SplitDevice device, Consumer<Boolean> done) {
        int stored = Math.max(storedCount(device), striping.initial());
        device.open(
                pg,
                striping,
                executor,
                isOpen -> {
                    for (PgId child : pg.children(stored, striping.count())) {
                        if (device.storedGroupCount(child).isPresent()) {
                            onChild.accept(child, device);
                        }
                    }
                    done.accept(isOpen);
                });
    }
}
