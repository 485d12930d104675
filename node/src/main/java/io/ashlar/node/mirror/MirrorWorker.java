package io.ashlar.node.mirror;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.api.MirrorSchemas;
import io.ashlar.api.MirrorSchemas.PeerReport;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.node.api.AdminApi;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.snapshots.Pacer;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the peer and runs the steps of one mirror, until its thread is interrupted. */
final class MirrorWorker implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorWorker.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** How long a transfer or verification runs before it records its progress. */
    private static final Duration SLICE = Duration.ofSeconds(3);

    /** A failure is reported once it has lasted this long. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final MirrorServices services;
    private final UUID id;
    private final Pacer pacer;
    private @Nullable PointReceiver receiver;
    private long succeededNanos = System.nanoTime();

    MirrorWorker(MirrorServices services, UUID id) {
        this.services = services;
        this.id = id;
        pacer =
                new Pacer(() ->
                        newest().map(mirror -> mirror.settings().bytesPerSecond()).orElse(0L));
    }

    private Optional<Mirror> newest() {
        return services.control().newest().mirrors().withId(id);
    }

    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                Thread.sleep(attempt());
            }
        } catch (InterruptedException _) {
            // The mirror was deleted, or another node runs it now.
        } finally {
            closeReceiver();
        }
    }

    /** Returns the pause before the next attempt. */
    private Duration attempt() throws InterruptedException {
        try {
            ControlState state = services.control().current();
            Mirror mirror = state.mirrors().withId(id).orElse(null);
            return mirror != null && step(state, mirror) ? Duration.ZERO : POLL;
        } catch (RuntimeException e) {
            closeReceiver();
            if (System.nanoTime() - succeededNanos < GRACE_NANOS
                    || Thread.currentThread().isInterrupted()) {
                LOG.debug("mirror {}: a step has failed", id, e);
                return POLL;
            }
            newest().ifPresent(mirror -> report(mirror, e));
            return POLL.multipliedBy(5);
        }
    }

    /** Returns whether there may be more to do at once. */
    private boolean step(ControlState state, Mirror mirror) throws InterruptedException {
        PeerReport peer = fetchReport(state, mirror);
        MirrorPlanner.Step step =
                new MirrorPlanner(state, mirror, peer)
                        .next(System.currentTimeMillis(), UUID.randomUUID());
        if (step != MirrorPlanner.Plain.RECEIVE) {
            closeReceiver();
        }
        Optional<MirrorChange> change =
                switch (step) {
                    case MirrorPlanner.Change(var planned) -> Optional.of(planned);
                    case MirrorPlanner.CreateCopy(var volume, long bytes) ->
                            Optional.of(
                                    new MirrorChange.AddCopy(
                                            volume.key(),
                                            services.commands()
                                                    .creation(volume, bytes, mirror.pool())));
                    case MirrorPlanner.Plain.RECEIVE -> Optional.of(receive(state, mirror));
                    case MirrorPlanner.Plain.WAIT -> verify(state, mirror, peer);
                    case MirrorPlanner.Plain.SPLIT_BRAIN, MirrorPlanner.Plain.NO_SOURCE ->
                            Optional.empty();
                };
        long revision = mirror.revision();
        if (change.isPresent()) {
            // The steps of a transfer are conditional on its stream.
            services.commands()
                    .submit(
                            mirror,
                            step == MirrorPlanner.Plain.RECEIVE ? 0 : revision,
                            change.get());
            revision++;
        }
        if (change.orElse(null) instanceof MirrorChange.Progress progress
                && progress.done().equals(mirror.transfer().orElseThrow().done())) {
            return true; // not a success yet: a link may pass reports, and no data
        }
        succeededNanos = System.nanoTime();
        String error =
                step == MirrorPlanner.Plain.NO_SOURCE
                        ? "neither cluster is the source; run 'ashlar mirror promote --force' on the one with the data that you want"
                        : "";
        note(
                mirror,
                revision,
                new Mirror.Problems(
                        step == MirrorPlanner.Plain.SPLIT_BRAIN, error, problemOf(peer)));
        return change.isPresent();
    }

    private PeerReport fetchReport(ControlState state, Mirror mirror) {
        PeerClient peer = services.peers().of(mirror.peer());
        mirror.offeredPool()
                .ifPresent(pool ->
                        peer.offer(
                                id,
                                new MirrorSchemas.PeerOffer(
                                        mirror.name(),
                                        pool,
                                        PeerReports.volumes(state, mirror.volumes()),
                                        false)));
        return peer.report(id);
    }

    private static String problemOf(PeerReport peer) {
        if (peer.mismatched()) {
            return "its data has failed a verification; run 'ashlar mirror resync' there";
        }
        return peer.paused()
                ? "the mirror is paused; run 'ashlar mirror resume' there"
                : PeerClient.printable(peer.error());
    }

    private MirrorChange receive(ControlState state, Mirror mirror) throws InterruptedException {
        PointReceiver running = receiver;
        if (running == null || !running.isOf(mirror)) {
            closeReceiver();
            running = new PointReceiver(services, state, mirror, pacer);
            receiver = running;
        }
        return running.advance(SLICE);
    }

    private Optional<MirrorChange> verify(ControlState state, Mirror mirror, PeerReport peer) {
        return mirror.verification()
                .running()
                .flatMap(_ -> mirror.newest())
                .flatMap(point -> PeerReports.find(peer, point.id()))
                .map(point ->
                        new MirrorChange.Verify(
                                MirrorVerifier.advance(services, state, mirror, point, SLICE)));
    }

    private void report(Mirror mirror, RuntimeException cause) {
        ClusterSchemas.Failure failure =
                cause instanceof ApiException known ? known.failure() : AdminApi.INTERNAL_FAILURE;
        String error = PeerClient.printable(failure.message() + "; " + failure.remedy());
        if (!(cause instanceof ApiException) && !error.equals(mirror.problems().error())) {
            LOG.error("mirror {}: a step has failed", mirror.name(), cause);
        }
        try {
            note(
                    mirror,
                    mirror.revision(),
                    new Mirror.Problems(mirror.problems().isSplit(), error, ""));
        } catch (ApiException e) {
            LOG.debug("mirror {}: cannot record a failure", mirror.name(), e);
        }
    }

    private void note(Mirror mirror, long revision, Mirror.Problems problems) {
        if (!problems.equals(mirror.problems())) {
            services.commands().submit(mirror, revision, new MirrorChange.Note(problems));
            if (problems.isSplit() || !problems.error().isEmpty()) {
                LOG.warn(
                        "mirror {}: {}",
                        mirror.name(),
                        problems.error().isEmpty() ? "split brain" : problems.error());
            }
        }
    }

    private void closeReceiver() {
        if (receiver != null) {
            receiver.close();
            receiver = null;
        }
    }
}
