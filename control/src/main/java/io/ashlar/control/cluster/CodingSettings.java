package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.ErasureCode;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Command;
import java.util.Objects;
import java.util.Optional;

/** The part of a change of a pool that concerns its erasure code. */
final class CodingSettings {
    private CodingSettings() {}

    /**
     * The command, if the code or the cold time is given. A change of the replicas is checked too.
     */
    static Optional<Command> command(Pool pool, Schemas.PoolSettings wanted) {
        Optional<ErasureCode> present = pool.coding().code();
        String text = wanted.code();
        Optional<ErasureCode> code = code(pool, wanted);
        int replicas = Objects.requireNonNullElse(wanted.replicas(), pool.replicas());
        if (code.isPresent()
                && (!code.equals(present) || replicas != pool.replicas())
                && !Boolean.TRUE.equals(wanted.force())) {
            checkRedundancy(code.get(), replicas);
        }
        if (code.isEmpty() && wanted.coldSeconds() != null) {
            throw ControlException.invalid("a cold time needs an erasure code", "give 'code' too");
        }
        return text == null && wanted.coldSeconds() == null
                ? Optional.empty()
                : Optional.of(
                        new ClusterCommand.SetCoding(
                                pool.id(),
                                code,
                                Objects.requireNonNullElse(
                                        wanted.coldSeconds(), pool.coding().coldSeconds())));
    }

    /** The pool's code after the change. */
    static Optional<ErasureCode> code(Pool pool, Schemas.PoolSettings wanted) {
        String text = wanted.code();
        return text == null ? pool.coding().code() : parse(text);
    }

    private static Optional<ErasureCode> parse(String text) {
        Optional<ErasureCode> code = ErasureCode.parse(text);
        if (code.isEmpty() && !text.equals("none")) {
            throw ControlException.invalid(
                    "there is no erasure code '" + text + "'", "give 4+2, 2+2, 2+1 or none");
        }
        return code;
    }

    /** Stripe maps and recent writes are only replicated, so the weaker of the two decides. */
    private static void checkRedundancy(ErasureCode code, int replicas) {
        if (code.parity() != replicas - 1) {
            throw ControlException.conflict(
                    "unequal_redundancy",
                    "code %s survives %s failures and %s replicas survive %s, so the pool would survive only %s"
                            .formatted(
                                    code,
                                    code.parity(),
                                    replicas,
                                    replicas - 1,
                                    Math.min(code.parity(), replicas - 1)),
                    "use it with %s replicas, or repeat with --force (force: true in the API)"
                            .formatted(code.parity() + 1));
        }
    }
}
