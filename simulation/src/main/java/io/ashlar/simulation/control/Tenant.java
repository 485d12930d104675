package io.ashlar.simulation.control;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.simulation.world.SimRandom;
import java.util.List;
import java.util.function.Consumer;

/** A project's user, who keeps asking for more than its quotas allow. */
record Tenant(Site site, SimScheduler scheduler, SimRandom random) {
    static final String PROJECT = "tenant";
    static final long VOLUMES_MAX = 3;
    static final long SNAPSHOTS_MAX = 3;
    private static final long UNIT_BYTES = 64 * 1024;
    static final long BYTES_MAX = 6 * UNIT_BYTES;

    static Schemas.CreateProject project() {
        return new Schemas.CreateProject(
                PROJECT,
                new Schemas.Quotas(BYTES_MAX, VOLUMES_MAX, SNAPSHOTS_MAX, null, null, null));
    }

    /** Sends one random request. */
    void step() {
        String volume = "v" + random.nextInt(4);
        String other = "v" + random.nextInt(4);
        String snapshot = "s" + random.nextInt(3);
        long bytes = UNIT_BYTES * (1 + random.nextInt(3));
        boolean isNow = random.chance(0.7);
        switch (random.nextInt(9)) {
            case 0 ->
                    send(
                            "create " + volume,
                            api ->
                                    api.storage.volumes.create(
                                            Schemas.CreateVolume.builder()
                                                    .name(volume)
                                                    .bytes(bytes)
                                                    .pool("pool")
                                                    .chunkBytes((int) UNIT_BYTES)
                                                    .build()));
            case 1 ->
                    send(
                            "resize " + volume,
                            api ->
                                    api.storage.volumes.resize(
                                            volume,
                                            new Schemas.ResizeVolume(null, 2 * bytes, null, null)));
            case 2 ->
                    send(
                            "snapshot " + volume,
                            api ->
                                    api.storage.snapshots.createOrFind(
                                            new Schemas.CreateSnapshot(
                                                    List.of(volume), snapshot, null, null)));
            case 3, 4 ->
                    send(
                            "clone and flatten " + volume,
                            api -> {
                                api.storage.clones.clone(
                                        volume,
                                        null,
                                        new Schemas.CloneVolume(
                                                other, null, null, null, null, null, null));
                                long job =
                                        api.cluster
                                                .jobs
                                                .start(
                                                        new Schemas.StartJob(
                                                                "FLATTEN", null, other, null, null))
                                                .id();
                                if (isNow) {
                                    api.cluster.jobs.change(
                                            Long.toString(job), JobCommand.ChangeJob.Wish.PAUSE);
                                }
                            });
            case 5 ->
                    send(
                            "delete a snapshot of " + volume,
                            api -> api.storage.snapshots.delete(volume, snapshot, isNow));
            case 6 ->
                    send(
                            "restore " + volume,
                            api ->
                                    api.storage.trash.restore(
                                            volume, new Schemas.RestoreVolume(null)));
            default -> send("delete " + volume, api -> api.storage.volumes.delete(volume, isNow));
        }
    }

    private void send(String what, Consumer<Operations> request) {
        site.attempt(
                scheduler,
                what,
                api ->
                        ProjectContext.call(
                                PROJECT,
                                () -> {
                                    request.accept(api);
                                    return true;
                                }));
    }
}
