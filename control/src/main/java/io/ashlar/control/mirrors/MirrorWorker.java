package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.common.time.Scheduler;
import io.ashlar.common.time.WallClock;
import io.ashlar.control.contents.Pacer;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the peer and runs the steps of one mirror. */
public final class MirrorWorker {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorWorker.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** How long a transfer or verification runs before it records its progress. */
    private static final Duration SLICE = Duration.ofSeconds(3);

    private static final long SPREAD_MILLIS_MAX = 10_000;

    /** The codes of failures that a retry does not resolve. */
    private static final Set<String> REFUSALS = Set.of("quota_exceeded", "invalid");

    /**
     * A step that may fail permanently.
     *
     * @param id see {@link TransferFailures#onAttempt}
     * @param snapshots names it in messages; empty for the transfer of a point
     */
    private record Work(UUID id, String snapshots) {
        static Work of(MirrorSnapshot snapshot) {
            return new Work(snapshot.reference(), "snapshot " + snapshot.name());
        }
    }

    private final MirrorServices services;
    private final UUID id;
    private final Scheduler clock;
    private final WallClock wallClock;
    private final Pacer pacer;
    private final FetchedDetails details;
    private final TransferFailures failures;
    private @Nullable PointReceiver receiver;
    private long succeededNanos;

    public MirrorWorker(MirrorServices services, UUID id, Scheduler clock, WallClock wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
        succeededNanos = clock.nanos();
        this.services = services;
        this.id = id;
        failures = new TransferFailures(clock);
        details =
                new FetchedDetails(
                        () -> services.peers().of(newest().map(Mirror::peer).orElse("")), id);
        pacer =
                new Pacer(
                        () -> newest().map(mirror -> mirror.settings().bytesPerSecond()).orElse(0L),
                        services.control().env().clock());
    }

    private Optional<Mirror> newest() {
        return services.control().newest().mirrors().withId(id);
    }

    Task task() {
        String name = newest().map(Mirror::name).orElse(id.toString());
        return Task.paced("mirror " + name, this::attempt).withCleanup(this::closeReceiver);
    }

    /** Returns the pause before the next attempt. */
    public Duration attempt() throws InterruptedException {
        try {
            ControlState state = services.control().current();
            Mirror mirror = state.mirrors().withId(id).orElse(null);
            return mirror != null && step(state, mirror) ? Duration.ZERO : POLL;
        } catch (RuntimeException | Error e) {
            // Also catches Errors: the mirror must resume if one is transient, and report it
            // meanwhile.
            closeReceiver();
            if (clock.nanos() - succeededNanos < TransferFailures.GRACE_NANOS
                    || Thread.currentThread().isInterrupted()) {
                LOG.debug("mirror {}: a step has failed", id, e);
                return POLL;
            }
            report(e);
            return POLL.multipliedBy(5);
        }
    }

    /** Returns whether there may be more to do at once. */
    private boolean step(ControlState state, Mirror mirror) throws InterruptedException {
        if (observe(mirror, withNoPointSince(mirror))) {
            return true;
        }
        PeerReport peer = fetchReport(state, mirror);
        String snapshotError =
                mirror.extras().hasSnapshots() && !mirror.role().sends()
                        ? failures.snapshotError()
                        : "";
        if (observe(mirror, Observer.of(state, mirror, peer, snapshotError))) {
            return true;
        }
        details.retain(mirror.volumes().values());
        MirrorPlanner.Step step =
                new MirrorPlanner(state, mirror, peer, details, failures)
                        .next(wallClock.millis(), services.control().env().newId());
        if (step != MirrorPlanner.Plain.RECEIVE) {
            closeReceiver();
        }
        Optional<Work> work = workOf(mirror, step);
        work.ifPresent(each -> failures.onAttempt(each.id()));
        long begun = clock.nanos();
        Optional<MirrorChange> change;
        try {
            change = execute(state, mirror, peer, step);
        } catch (RuntimeException | Error e) {
            if (work.isPresent() && givesUp(mirror, work.get(), peer, e)) {
                return true;
            }
            throw e;
        }
        if (isOnlyARetry(mirror, change.orElse(null))) {
            return true;
        }
        work.ifPresent(_ -> failures.onProgress(clock.nanos() - begun));
        succeededNanos = clock.nanos();
        String error =
                step == MirrorPlanner.Plain.NO_SOURCE
                        ? "neither cluster is the source; run 'ashlar mirror promote --force' on the one with the data that you want"
                        : "";
        note(
                mirror,
                mirror.revision() + (change.isPresent() ? 1 : 0),
                new Mirror.Problems(
                        step == MirrorPlanner.Plain.SPLIT_BRAIN, error, problemOf(peer)));
        return change.isPresent();
    }

    /** Recorded without the peer, which may be unreachable from the start. */
    private MirrorObservations withNoPointSince(Mirror mirror) {
        MirrorObservations observed = mirror.extras().observed();
        if (mirror.recoveryPoint().isPresent()) {
            return observed.withNoPointSinceMillis(0);
        }
        long now = wallClock.millis();
        return observed.noPointSinceMillis() != 0
                ? observed
                : observed.withNoPointSinceMillis(now - mirror.exposureMillis(now));
    }

    /** Returns whether it has changed the mirror. */
    private boolean observe(Mirror mirror, MirrorObservations observed) {
        boolean isNew = !observed.equals(mirror.extras().observed());
        if (isNew) {
            services.commands()
                    .submit(mirror, mirror.revision(), new MirrorChange.Observe(observed));
        }
        return isNew;
    }

    /** Returns the change that it has submitted. */
    private Optional<MirrorChange> execute(
            ControlState state, Mirror mirror, PeerReport peer, MirrorPlanner.Step step)
            throws InterruptedException {
        Optional<MirrorChange> change =
                switch (step) {
                    case MirrorPlanner.Change(var planned) -> Optional.of(planned);
                    case MirrorPlanner.CreateCopy(var volume, long bytes) ->
                            Optional.of(
                                    new MirrorChange.AddCopy(
                                            volume.key(),
                                            services.commands()
                                                    .creation(volume, bytes, mirror.pool())));
                    case MirrorPlanner.Plain.RECEIVE -> Optional.of(receive(state, mirror, peer));
                    case MirrorPlanner.Plain.WAIT -> verify(state, mirror, peer);
                    case MirrorPlanner.Plain.SPLIT_BRAIN, MirrorPlanner.Plain.NO_SOURCE ->
                            Optional.empty();
                };
        // The steps of a transfer are conditional on its stream.
        long revision = step == MirrorPlanner.Plain.RECEIVE ? 0 : mirror.revision();
        change.ifPresent(each -> services.commands().submit(mirror, revision, each));
        return change;
    }

    /**
     * Neither is a success yet: a link may pass reports and no data, and a new point may fail too.
     */
    private static boolean isOnlyARetry(Mirror mirror, @Nullable MirrorChange change) {
        return mirror.transfer().isPresent()
                && (change instanceof MirrorChange.Progress progress
                        ? progress.done().equals(mirror.transfer().get().done())
                        : change instanceof MirrorChange.BeginWith);
    }

    private static Optional<Work> workOf(Mirror mirror, MirrorPlanner.Step step) {
        return switch (step) {
            case MirrorPlanner.Plain.RECEIVE ->
                    mirror.extras()
                            .incoming()
                            .snapshot()
                            .map(Work::of)
                            .or(() ->
                                    mirror.transfer()
                                            .map(transfer -> new Work(transfer.stream(), "")));
            case MirrorPlanner.Change(MirrorChange.BeginWith begin) ->
                    begin.incoming().snapshot().map(Work::of);
            case MirrorPlanner.Change(MirrorChange.AlignSnapshots align) ->
                    Optional.ofNullable(mirror.volumes().get(align.volume()))
                            .map(key -> new Work(key, "a change of snapshots"));
            default -> Optional.empty();
        };
    }

    /**
     * Returns whether the work is about snapshots and is now skipped, so that points are still
     * transferred.
     */
    private boolean givesUp(Mirror mirror, Work work, PeerReport peer, Throwable cause) {
        Schemas.Failure failure = failureOf(cause);
        if (failure.code().equals(PeerClient.UNREACHABLE)) {
            return false;
        }
        failures.onFailure();
        if (work.snapshots().isEmpty()) {
            if (failures.wantsNewerPoint() && !mirror.extras().isStalled()) {
                services.commands().submit(mirror, 0, new MirrorChange.Stall(work.id()));
            }
            return false;
        }
        if (!REFUSALS.contains(failure.code()) && !failures.isStuck(work.id())) {
            return false;
        }
        closeReceiver();
        String error =
                PeerClient.printable(
                        work.snapshots()
                                + " is left out: "
                                + failure.message()
                                + "; "
                                + failure.remedy());
        LOG.warn("mirror {}: {}", mirror.name(), error);
        failures.skip(work.id(), peer.points().getLast().id(), error);
        return true;
    }

    private PeerReport fetchReport(ControlState state, Mirror mirror) {
        PeerClient peer = services.peers().of(mirror.peer());
        String pool = mirror.offeredPool().orElse(null);
        if (pool != null) {
            var volumes = PeerReports.volumes(state, mirror.volumes());
            peer.offer(id, new Schemas.PeerOffer(mirror.name(), pool, volumes, false, null));
        }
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

    private MirrorChange receive(ControlState state, Mirror mirror, PeerReport peer)
            throws InterruptedException {
        PointReceiver running = receiver;
        if (running == null || !running.isOf(mirror)) {
            closeReceiver();
            running = new PointReceiver(services, state, mirror, pacer, spread(mirror, peer));
            receiver = running;
        }
        return running.advance(SLICE);
    }

    /** A first copy, a catch-up and the final point of a failover run at full speed. */
    private Duration spread(Mirror mirror, PeerReport peer) {
        long interval = mirror.settings().intervalMillis();
        boolean isRoutine =
                PeerReports.role(peer) == Mirror.Role.SOURCE
                        && mirror.extras().incoming().snapshot().isEmpty()
                        && mirror.lagMillis(wallClock.millis())
                                .filter(lag -> lag < 2 * interval)
                                .isPresent()
                        && mirror.newest()
                                .filter(point -> point.layers().size() == peer.volumes().size())
                                .isPresent();
        return Duration.ofMillis(isRoutine ? Math.min(interval / 2, SPREAD_MILLIS_MAX) : 0);
    }

    private Optional<MirrorChange> verify(ControlState state, Mirror mirror, PeerReport peer) {
        return mirror.newest()
                .filter(_ -> mirror.verification().running().isPresent())
                .flatMap(point -> PeerReports.find(peer, point.id()))
                .map(point -> MirrorVerifier.advance(services, state, mirror, point, SLICE))
                .map(MirrorChange.Verify::new);
    }

    private static Schemas.Failure failureOf(Throwable cause) {
        return cause instanceof ControlException known
                ? known.failure()
                : new Schemas.Failure(
                        "internal", "the worker failed with " + cause, "check the nodes' logs");
    }

    /** Never throws, since that would end the worker. */
    private void report(Throwable cause) {
        try {
            Mirror mirror = newest().orElseThrow();
            Schemas.Failure failure = failureOf(cause);
            String error = PeerClient.printable(failure.message() + "; " + failure.remedy());
            if (!(cause instanceof ControlException) && !error.equals(mirror.problems().error())) {
                LOG.error("mirror {}: a step has failed", mirror.name(), cause);
            }
            note(
                    mirror,
                    mirror.revision(),
                    new Mirror.Problems(mirror.problems().isSplit(), error, ""));
        } catch (ControlException | NoSuchElementException e) {
            LOG.debug("mirror {}: cannot record a failure", id, e);
        } catch (RuntimeException | Error e) {
            LOG.error("mirror {}: cannot record the failure {}", id, cause, e);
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
