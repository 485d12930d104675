package io.ashlar.control.backups;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.BackupChecks;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Renews the pins of the backups that volumes are filled from, also while their jobs are paused,
 * and reports those that it cannot write. Every node runs it, and all write the same objects.
 */
public final class RestorePins {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RENEWAL = Duration.ofDays(1);

    private record Pin(String repository, UUID series, long run) {
        static Pin of(ExternalBase.OfBackup base) {
            return new Pin(base.repository(), base.series(), base.run());
        }
    }

    private final NodeId self;
    private final Supplier<ControlState> state;
    private final Repositories repositories;
    private final Environment env;

    /** Only the task uses it. */
    private final Map<Pin, Long> renewedNanos = new HashMap<>();

    private final Map<Pin, String> problems = new ConcurrentHashMap<>();

    public RestorePins(
            NodeId self, Supplier<ControlState> state, Repositories repositories, Environment env) {
        this.self = self;
        this.state = state;
        this.repositories = repositories;
        this.env = env;
    }

    /**
     * Whether a backup depends on its pin. This cluster's own retention knows its restores, and a
     * repository that is read as of a time has what was pruned since.
     */
    static boolean isNeeded(ControlState state, String repository, UUID series) {
        return Cleanup.writer(state, series).isEmpty()
                && Repositories.named(state, repository).options().asOfMillis() == 0;
    }

    public Task task() {
        return Task.every("restore pins", INTERVAL, this::renew);
    }

    private void renew() {
        ControlState now = state.get();
        Set<Pin> pins =
                now.backups().bases().values().stream()
                        .filter(ExternalBase.OfBackup.class::isInstance)
                        .map(base -> Pin.of((ExternalBase.OfBackup) base))
                        .collect(Collectors.toSet());
        renewedNanos.keySet().retainAll(pins);
        problems.keySet().retainAll(pins);
        for (Pin pin : pins) {
            Long renewed = renewedNanos.get(pin);
            if (renewed == null || env.nanos() - renewed > RENEWAL.toNanos()) {
                renew(now, pin);
                Task.noteProgress();
            }
        }
    }

    private void renew(ControlState now, Pin pin) {
        try {
            repositories.with(
                    Repositories.named(now, pin.repository()),
                    repository -> {
                        repository.series(pin.series()).pins().add(pin.run(), env.millis());
                        return true;
                    });
            renewedNanos.put(pin, env.nanos());
            problems.remove(pin);
        } catch (StorageException e) {
            problems.put(pin, e.getMessage());
        }
    }

    public List<Condition> conditions() {
        ControlState now = state.get();
        List<Condition> conditions = new ArrayList<>();
        now.backups()
                .bases()
                .forEach((id, base) -> {
                    if (base instanceof ExternalBase.OfBackup backup) {
                        String problem = problems.get(Pin.of(backup));
                        if (problem != null
                                && isNeeded(now, backup.repository(), backup.series())) {
                            conditions.add(
                                    BackupChecks.unpinned(self, now.volume(id).name(), problem));
                        }
                    }
                });
        return conditions;
    }
}
