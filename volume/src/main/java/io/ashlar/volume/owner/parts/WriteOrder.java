package io.ashlar.volume.owner.parts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Allows one write at a time per block, in admission order (docs/dev/protocol.md, "One write per
 * block"). A write holds its range until it completes, across retries.
 */
public final class WriteOrder {
    /** Incomplete writes by chunk, in admission order. */
    private final Map<Long, List<OwnedPart>> byChunk = new HashMap<>();

    /** Adds a write. Returns whether it may be issued immediately. */
    public boolean add(OwnedPart part) {
        List<OwnedPart> queue = byChunk.computeIfAbsent(part.chunk(), _ -> new ArrayList<>(2));
        boolean isFree = isFree(queue, queue.size(), part);
        queue.add(part);
        return isFree;
    }

    /** Removes a completed write, and returns those that may now be issued. */
    public List<OwnedPart> remove(OwnedPart part) {
        List<OwnedPart> queue = byChunk.get(part.chunk());
        if (queue == null || !queue.remove(part)) {
            return List.of();
        }
        if (queue.isEmpty()) {
            byChunk.remove(part.chunk());
            return List.of();
        }
        List<OwnedPart> freed = new ArrayList<>();
        for (int i = 0; i < queue.size(); i++) {
            OwnedPart other = queue.get(i);
            if (other.overlaps(part) && isFree(queue, i, other)) {
                freed.add(other);
            }
        }
        return freed;
    }

    private static boolean isFree(List<OwnedPart> queue, int before, OwnedPart part) {
        for (int i = 0; i < before; i++) {
            if (queue.get(i).overlaps(part)) {
                return false;
            }
        }
        return true;
    }
}
