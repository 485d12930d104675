package io.ashlar.volume.ingress;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.LoopShare;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.views.ViewReporter;
import java.util.List;
import java.util.function.Consumer;

/**
 * A node's ingresses, one per volume loop. Each tracks all associations, and handles the commands
 * for its own volumes.
 */
public final class Ingresses {
    private final List<Ingress> all;
    private final ViewReporter reporter;

    /** Owned by the first loop. */
    private long associationCount;

    /**
     * @param all indexed by loop number
     */
    public Ingresses(List<Ingress> all, ViewReporter reporter) {
        this.all = List.copyOf(all);
        this.reporter = reporter;
    }

    ViewReporter reporter() {
        return reporter;
    }

    List<Ingress> all() {
        return all;
    }

    /** Returns the first ingress's context, for the state that all of them share. */
    IngressContext context() {
        return all.getFirst().context();
    }

    /** Returns the ingress for a volume. */
    public Ingress of(VolumeId volume) {
        return all.get(LoopShare.of(volume.value(), all.size()));
    }

    /**
     * See {@link io.ashlar.volume.VolumeService#associate}. Must be called on the first loop, so
     * that all ingresses see two logins with the same id in the same order.
     */
    public void associate(
            AssociationId id,
            Consumer<AssociationEvent> listener,
            Shard shard,
            Consumer<Association> done) {
        AssociationPort port = new AssociationPort(this, id, ++associationCount, listener, shard);
        if (port.reported() instanceof ReportedSession session) {
            reporter.onOpened(session);
        }
        port.onAllIngresses(Ingress::enter, () -> done.accept(port));
    }
}
