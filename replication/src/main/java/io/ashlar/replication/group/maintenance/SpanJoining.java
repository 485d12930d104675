package io.ashlar.replication.group.maintenance;

import io.ashlar.common.LayerSpan;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.SpanJoins;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.rules.SpanRules;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.jobs.MaintenanceTask;
import io.ashlar.replication.group.jobs.TermWork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Joins the spans of the volumes whose first chunk is in this group (docs/dev/protocol.md, "Joined
 * spans"). It asks every group of the pool whether it has reclaimed the layers between them, and
 * then submits one command. It keeps no persistent state; the next primary starts over. Owned by
 * the group's shard.
 */
public final class SpanJoining extends TermWork implements MaintenanceTask {
    private static final long RETRY_NANOS_MIN = 20_000_000L;
    private static final long RETRY_NANOS_MAX = 5_000_000_000L;

    /** Volumes whose groups are asked at the same time. */
    private static final int ROUNDS_MAX = 4;

    private static final int REQUESTS_PER_ROUND_MAX = 64;

    private final NavigableSet<VolumeId> due = new TreeSet<>();

    /** Volumes with spans to join after their import, pool move or flatten has ended. */
    private final NavigableSet<VolumeId> postponed = new TreeSet<>();

    private final Map<VolumeId, Round> rounds = new TreeMap<>();

    public SpanJoining(TermWork term) {
        super(term);
    }

    @Override
    public void onServing() {
        for (VolumeRecord volume : group.view().volumes().values()) {
            if (group.isPlaceOf(volume, 0)) {
                volume.layers().sources().forEach(this::consider);
            }
        }
        next();
    }

    @Override
    public void onView(ControlState former) {
        ControlState view = group.view();
        group.changesSince(former).relayered().forEach(change -> consider(change.volume()));
        if (former.jobs() != view.jobs()
                || former.imports() != view.imports()
                || former.recovery() != view.recovery()) {
            due.addAll(postponed);
            postponed.clear();
        }
        next();
    }

    @Override
    public void close() {
        rounds.values()
                .forEach(round -> round.requests.values().forEach(Shard.Cancellable::cancel));
    }

    private void consider(VolumeId id) {
        VolumeRecord volume = group.view().volumes().get(id);
        if (volume != null && group.isPlaceOf(volume, 0)) {
            due.add(id);
        }
    }

    private void next() {
        for (VolumeId id : List.copyOf(due)) {
            if (!primary.isServing() || rounds.size() >= ROUNDS_MAX) {
                return;
            }
            if (!rounds.containsKey(id) && due.remove(id)) {
                begin(id);
            }
        }
    }

    private void begin(VolumeId id) {
        ControlState view = group.view();
        VolumeRecord volume = view.volumes().get(id);
        Pool pool = volume == null ? null : view.pools().get(volume.pool());
        if (volume == null || pool == null || !group.isPlaceOf(volume, 0)) {
            return;
        }
        List<LayerSpan> vacancies =
                SpanJoins.expected(id, List.copyOf(group.readersOf(volume).spans()));
        if (vacancies.isEmpty()) {
            return;
        }
        if (!SpanRules.mayJoin(view, volume)) {
            postponed.add(id);
            return;
        }
        Round round =
                new Round(
                        new VolumeCommand.JoinSpans(id, pool.id(), pool.pgCount(), vacancies),
                        view.index());
        rounds.put(id, round);
        round.proceed();
    }

    /** The confirmations for one command. */
    private final class Round {
        private final VolumeCommand.JoinSpans command;
        private final long index;

        /** The requests in flight and the timers of retries, by group. */
        private final Map<Integer, Shard.Cancellable> requests = new HashMap<>();

        private int asked;

        Round(VolumeCommand.JoinSpans command, long index) {
            this.command = command;
            this.index = index;
            this.asked = environment.rules().has(Rule.JOIN_CONFIRMED) ? 0 : command.groups();
        }

        void proceed() {
            while (asked < command.groups() && requests.size() < REQUESTS_PER_ROUND_MAX) {
                ask(asked++, RETRY_NANOS_MIN);
            }
            if (requests.isEmpty()) {
                environment.metadata().submit(command, group.shard(), this::onOutcome);
            }
        }

        private void ask(int pg, long retryNanos) {
            PgRequest request =
                    new PgRequest.ConfirmReclaim(
                            new PgId(command.pool(), pg), command.volume(), index);
            requests.put(
                    pg,
                    environment
                            .groups()
                            .submit(
                                    request,
                                    group.shard(),
                                    reply -> onReply(pg, reply, retryNanos)));
        }

        private void onReply(int pg, PgReply reply, long retryNanos) {
            if (reply instanceof PgReply.Done) {
                requests.remove(pg);
                proceed();
            } else if (reply instanceof PgReply.Refused) {
                requests.values().forEach(Shard.Cancellable::cancel);
                end(); // the volume was deleted or moved
            } else {
                long nextNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
                requests.put(pg, group.shard().schedule(retryNanos, () -> ask(pg, nextNanos)));
            }
        }

        private void onOutcome(Outcome outcome) {
            if (outcome instanceof Outcome.Applied) {
                end();
                return;
            }
            group.shard()
                    .schedule(
                            environment.settings().resendNanos(),
                            () -> {
                                due.add(command.volume());
                                end();
                            });
        }

        private void end() {
            rounds.remove(command.volume());
            next();
        }
    }
}
