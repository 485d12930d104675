package io.ashlar.metadata.rules;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state and log index at which a command is applied. A rule returns {@link #applied}, or throws
 * a {@link Rejection}, as the lookups here do for a missing object.
 *
 * @param checksQuotas false within a command that checks them on its own result
 */
public record Step(
        ControlState state,
        long index,
        boolean checksQuotas,
        ViewPolicy viewPolicy,
        Machine machine) {
    /** The whole state machine, for commands that are made of others. */
    public interface Machine {
        Result apply(Step step, Command command);

        default Result applyPart(Step step, Command command) {
            return apply(step.withoutQuotas(), command);
        }

        /** Applies the rules that hold for every command to a result. */
        Result constrain(Step step, Command command, Result result);
    }

    private static final int MESSAGE_MAX = 400;
    private static final int MESSAGE_MAX_OF_VERSION_6 = 1000;

    /** A step at the same index that checks quotas. */
    public Step on(ControlState other) {
        return new Step(other, index, true, viewPolicy, machine);
    }

    /** Applies a command as if it had been submitted alone. */
    public Result apply(Command command) {
        return machine.apply(on(state), command);
    }

    public Step withoutQuotas() {
        return new Step(state, index, false, viewPolicy, machine);
    }

    public Step under(ViewPolicy policy) {
        return new Step(state, index, checksQuotas, policy, machine);
    }

    public boolean isFormat6() {
        return state.versions().isFormat6();
    }

    /** Applies a part of this step's command. Quotas are checked only on the whole. */
    public Result nested(Command command) {
        return machine.applyPart(this, command);
    }

    public Result applied(ControlState next, long value) {
        return new Result(next.at(index), new Outcome.Applied(index, value));
    }

    public Result applied(ControlState next) {
        return applied(next, 0);
    }

    public Result applied(VolumeRecord changed) {
        return applied(state.withVolume(changed));
    }

    /** Includes the volumes that are in the trash, or deleted and still needed. */
    public VolumeRecord volume(VolumeId id) {
        return found(state.volumes().get(id), () -> Refusals.noVolume(id));
    }

    /** Also rejects if the volume has had another owner since the command was made. */
    public VolumeRecord volume(VolumeId id, long accessEpoch) {
        return Refusals.requireEpoch(volume(id), accessEpoch);
    }

    public VolumeRecord liveVolume(VolumeId id) {
        return volumeUnless(VolumeRecord::isTrashed, id);
    }

    public VolumeRecord liveVolume(VolumeId id, long accessEpoch) {
        return Refusals.requireEpoch(liveVolume(id), accessEpoch);
    }

    public VolumeRecord volumeUnless(Predicate<VolumeRecord> isGone, VolumeId id) {
        VolumeRecord volume = volume(id);
        if (isGone.test(volume)) {
            throw Refusals.noVolume(id);
        }
        return volume;
    }

    public Pool pool(int id) {
        return found(state.pools().get(id), () -> Refusals.noPool(id));
    }

    public NodeRecord node(NodeId id) {
        return found(state.nodes().get(id), () -> Refusals.noNode(id));
    }

    public HostRecord host(String name) {
        return found(state.hosts().get(name), () -> Refusals.noHost(name));
    }

    public static <T> T found(@Nullable T object, Supplier<Rejection> otherwise) {
        if (object == null) {
            throw otherwise.get();
        }
        return object;
    }

    /** The rule's result, or this step's state if the rule rejects. */
    public Result attempt(Function<Step, Result> rule) {
        try {
            return rule.apply(this);
        } catch (Rejection rejection) {
            String message = truncated(String.valueOf(rejection.getMessage()));
            return new Result(
                    state.at(index), new Outcome.Rejected(index, rejection.reason(), message));
        }
    }

    /** Keeps surrogate pairs whole, since an unpaired surrogate cannot be encoded. */
    private String truncated(String message) {
        int max = isFormat6() ? MESSAGE_MAX_OF_VERSION_6 : MESSAGE_MAX;
        if (message.length() <= max) {
            return message;
        }
        boolean splitsPair = Character.isHighSurrogate(message.charAt(max - 1));
        return message.substring(0, splitsPair ? max - 1 : max);
    }
}
