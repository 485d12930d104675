package io.ashlar.simulation.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All invocations and responses, per register. */
public final class History {
    private final Map<String, List<Operation>> registers = new TreeMap<>();
    private long time;
    private long doneWrites;
    private long doneReads;

    /** Returns the next logical time. */
    public long tick() {
        return ++time;
    }

    /** The current logical time. */
    public long now() {
        return time;
    }

    /** A write begins. Values are unique, except zero, which is what a trim writes. */
    public Operation beginWrite(String register, long value, String note) {
        return begin(register, true, value, note);
    }

    public Operation beginRead(String register, String note) {
        return begin(register, false, 0, note);
    }

    private Operation begin(String register, boolean write, long value, String note) {
        Operation operation = new Operation(register, write, value, tick(), note);
        registers.computeIfAbsent(register, _ -> new ArrayList<>()).add(operation);
        return operation;
    }

    public void writeDone(Operation operation) {
        doneWrites++;
        operation.finish(Operation.Outcome.DONE, tick(), null);
    }

    public void readDone(Operation operation, long value) {
        readDone(operation, value, tick());
    }

    /** For a read whose value became known only after it had ended. */
    public void readDone(Operation operation, long value, long at) {
        doneReads++;
        operation.finish(Operation.Outcome.DONE, at, value);
    }

    /** The operation may have taken effect, but cannot from now on. */
    public void decidedUnknown(Operation operation) {
        operation.finish(Operation.Outcome.UNKNOWN, tick(), null);
    }

    /** The operation must never have taken effect. */
    public void refused(Operation operation) {
        operation.finish(Operation.Outcome.REFUSED, tick(), null);
    }

    /** Any of these operations that is still open must not take effect from now on. */
    public void decideNow(Iterable<Operation> operations) {
        long now = tick();
        for (Operation operation : operations) {
            operation.mustBeDecidedBy(now);
        }
    }

    /**
     * Records a permitted loss of acknowledged writes: the register now holds the given value. The
     * earlier history is checked separately; operations in flight may take effect before the loss,
     * after it, or both.
     *
     * @return the write that represents the remaining value
     */
    public Operation lose(String register, long value) {
        List<Operation> before = new ArrayList<>();
        List<Operation> after = new ArrayList<>();
        for (Operation operation : register(register)) {
            if (operation.isFinished()) {
                before.add(operation);
            } else {
                operation.crossLoss();
                before.add(operation.beforeLoss());
                if (operation.end() > time && operation.value() != value) {
                    after.add(operation);
                }
            }
        }
        registers.put(register + " until " + time, before);
        registers.put(register, after);
        Operation left = new Operation(register, true, value, tick(), "what is left");
        left.finish(Operation.Outcome.DONE, tick(), null);
        if (value != 0) {
            after.add(left); // zero is what a register holds at first
        }
        return left;
    }

    public Map<String, List<Operation>> registers() {
        return registers;
    }

    public List<Operation> register(String name) {
        return registers.getOrDefault(name, List.of());
    }

    public long doneWrites() {
        return doneWrites;
    }

    public long doneReads() {
        return doneReads;
    }

    /** Checks every register. */
    public void check() {
        registers.forEach(Linearizability::check);
    }
}
