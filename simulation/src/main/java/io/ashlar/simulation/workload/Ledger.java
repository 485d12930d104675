package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.simulation.check.History;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.check.Violation;
import io.ashlar.volume.IoRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records all owners' requests to the groups, and which may still take effect. Unlike any node, it
 * knows every request and the instant at which each epoch was installed.
 */
public final class Ledger {
    record Place(VolumeId volume, PgId pg) {}

    /**
     * One request of an owner.
     *
     * @param operations one per region
     */
    record Request(
            Place place,
            long accessEpoch,
            boolean write,
            boolean afterNewerEpoch,
            List<Operation> operations) {}

    /** The group that has a chunk now, given the one in a sender's view. */
    private final BiFunction<PgId, Long, PgId> regroup;

    private final History history = new History();
    private final Map<Place, List<Request>> open = new HashMap<>();
    private final Map<Place, Long> installed = new HashMap<>();
    private final Map<String, Map<Long, Operation>> writesByValue = new HashMap<>();
    private final Map<Long, List<Operation>> writesOf = new HashMap<>();
    private final BitSet applied = new BitSet();
    private final Map<String, Operation> lastDone = new TreeMap<>();
    private final Map<String, Operation> lastFlushed = new TreeMap<>();
    private final Map<String, Region> regions = new TreeMap<>();
    private final BiConsumer<Region, Operation> onWriteDone;
    private final List<Compared> compared = new ArrayList<>();

    /** Registers that have lost acknowledged writes, until they are written again. */
    private final Set<String> losers = new HashSet<>();

    private long lastValue;

    /**
     * @param onWriteDone called for every register of an acknowledged write, at that instant
     */
    public Ledger(BiConsumer<Region, Operation> onWriteDone, BiFunction<PgId, Long, PgId> regroup) {
        this.regroup = regroup;
        this.onWriteDone = onWriteDone;
    }

    public History history() {
        return history;
    }

    /**
     * A successful COMPARE AND WRITE.
     *
     * @param by the host
     * @param part the region; its compared value never recurs there
     */
    record Compared(NodeId by, Region part, IoRequest request) {}

    /** Records one, so that other hosts can replay it. */
    void compared(Compared done) {
        compared.add(done);
        if (compared.size() > 8) {
            compared.removeFirst();
        }
    }

    /** The most recent successful ones. */
    List<Compared> compared() {
        return compared;
    }

    /** A value that was never written before. */
    long newValue() {
        return ++lastValue;
    }

    /** An operation on each part begins. */
    List<Operation> begin(List<Region> parts, boolean write, long value, String note) {
        List<Operation> operations = new ArrayList<>();
        for (Region part : parts) {
            String register = part.register();
            regions.put(register, part);
            if (write) {
                losers.remove(register);
                Operation operation = history.beginWrite(register, value, note);
                operations.add(operation);
                writesOf.computeIfAbsent(value, _ -> new ArrayList<>()).add(operation);
                writesByValue.computeIfAbsent(register, _ -> new HashMap<>()).put(value, operation);
            } else {
                operations.add(history.beginRead(register, note));
            }
        }
        return operations;
    }

    Request begin(
            PgId pg, long accessEpoch, List<Region> parts, boolean write, long value, String note) {
        Region first = parts.getFirst();
        Place place = new Place(first.volume(), regroup.apply(pg, first.chunk()));
        List<Operation> operations = begin(parts, write, value, note);
        boolean late = accessEpoch < installed.getOrDefault(place, 0L);
        Request request = new Request(place, accessEpoch, write, late, operations);
        open.computeIfAbsent(place, _ -> new ArrayList<>()).add(request);
        return request;
    }

    void writeDone(Request request, List<Region> parts) {
        close(request);
        writeDone(request.operations, parts);
    }

    void writeDone(List<Operation> operations, List<Region> parts) {
        for (int i = 0; i < parts.size(); i++) {
            Operation operation = operations.get(i);
            history.writeDone(operation);
            if (operation.outcome() == Operation.Outcome.DONE) {
                lastDone.put(operation.register(), operation);
                onWriteDone.accept(parts.get(i), operation);
            }
        }
    }

    void readDone(Request request, List<Long> values) {
        close(request);
        readDone(request.operations, values);
    }

    void readDone(List<Operation> operations, List<Long> values) {
        for (int i = 0; i < values.size(); i++) {
            history.readDone(operations.get(i), values.get(i));
        }
    }

    private void close(Request request) {
        if (request.afterNewerEpoch) {
            throw new Violation(
                    "F2",
                    "a request of access epoch "
                            + request.accessEpoch
                            + " was executed though a newer one had been installed before it"
                            + " began: "
                            + request.operations);
        }
        forget(request);
    }

    private void forget(Request request) {
        List<Request> requests = open.get(request.place);
        if (requests == null) {
            return;
        }
        // Requests that never get an answer accumulate at the start of the list.
        for (int i = requests.size() - 1; i >= 0; i--) {
            if (requests.get(i).operations == request.operations) {
                requests.remove(i);
                return;
            }
        }
    }

    /** The group reports that the outcome is final but unknown. */
    void decidedUnknown(Request request) {
        forget(request);
        request.operations.forEach(history::decidedUnknown);
    }

    /** The group reports that the request had no effect. */
    void refused(Request request) {
        forget(request);
        request.operations.forEach(history::refused);
    }

    /** From here on nothing of a lower epoch may take effect at the group. */
    void installed(VolumeId volume, PgId pg, long accessEpoch) {
        Place place = new Place(volume, pg);
        installed.merge(place, accessEpoch, Math::max);
        List<Operation> older = new ArrayList<>();
        for (Request request : open.getOrDefault(place, List.of())) {
            if (request.accessEpoch < accessEpoch && request.write) {
                older.addAll(request.operations);
            }
        }
        history.decideNow(older);
    }

    /**
     * A disk has applied a value.
     *
     * @param effective whether that makes it visible to readers
     */
    public void applied(long value, boolean effective) {
        if (value <= 0 || value > lastValue || applied.get((int) value)) {
            return;
        }
        applied.set((int) value);
        for (Operation write : writesOf.getOrDefault(value, List.of())) {
            boolean late =
                    write.outcome() != Operation.Outcome.DONE && write.end() <= history.now();
            if (effective && late) {
                throw new Violation("F1", "takes effect only after it had to be decided: " + write);
            }
        }
    }

    /** The write of a value to a register, if there was one. */
    public @Nullable Operation writeOf(String register, long value) {
        return writesByValue.getOrDefault(register, Map.of()).get(value);
    }

    /** Records writes that a successful flush has covered. */
    void flushed(List<Operation> writes) {
        for (Operation write : writes) {
            Operation former = lastFlushed.get(write.register());
            if (former == null || former.begin() < write.begin()) {
                lastFlushed.put(write.register(), write);
            }
        }
    }

    /** The last write of the register that a flush has covered, or what was left after a loss. */
    public @Nullable Operation lastFlushed(String register) {
        return lastFlushed.get(register);
    }

    /** Records a permitted loss of the writes since the last flush; this value remains. */
    public void lose(String register, long value) {
        losers.add(register);
        Operation left = history.lose(register, value);
        lastDone.put(register, left);
        lastFlushed.put(register, left);
    }

    /** Whether a loss has invalidated the value that its last writer knows. */
    boolean isLost(Region part) {
        return losers.contains(part.register());
    }

    /** The last acknowledged write of each register. */
    public Map<String, Operation> lastDone() {
        return lastDone;
    }

    public @Nullable Region region(String register) {
        return regions.get(register);
    }
}
