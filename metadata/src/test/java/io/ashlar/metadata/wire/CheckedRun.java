package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.jobs.rules.VolumeJobs;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.projects.SettingOwners;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Applies {@link RandomCommands}, and checks the properties of every state. */
final class CheckedRun {
    private static final UUID CLIENT = new UUID(1, 1);

    private final Tenants tenants;
    private final long seed;
    private final RandomCommands commands;

    CheckedRun(Tenants tenants, long seed) {
        this.tenants = tenants;
        this.seed = seed;
        this.commands = new RandomCommands(seed);
    }

    void apply(int count) {
        ControlState decoded = roundTrip(new Outcome.Applied(1, 0));
        for (int i = 0; i < count; i++) {
            ControlState before = tenants.state();
            Command command = throughLog(before, commands.next(before));
            try {
                Outcome outcome = tenants.cluster.apply(command);
                // A node that has just loaded a snapshot builds its indexes anew.
                var reloaded = ControlStateMachine.apply(decoded, tenants.cluster.index(), command);
                assertThat(reloaded.outcome()).isEqualTo(outcome);
                assertThat(reloaded.state().equals(tenants.state()))
                        .as("the same state after a reload")
                        .isTrue();
                decoded = roundTrip(outcome);
                if (before.versions().active() >= 3) {
                    checkVersion3(before, command);
                }
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ", command " + command, e);
            }
        }
    }

    private static Command throughLog(ControlState state, Command command) {
        ByteBuf entry = Unpooled.buffer();
        Versions versions = state.versions();
        EntryCodec.write(
                entry,
                versions.isTooOldToServe() ? versions.withActive(5) : versions,
                List.of(new Envelope(CLIENT, 1, 1, 0, command)));
        Command decoded = EntryCodec.read(entry).getFirst().command();
        assertThat(decoded).isEqualTo(command);
        return decoded;
    }

    private ControlState roundTrip(Outcome outcome) {
        var session = new SessionImage.Session(1, 1, new TreeMap<>(Map.of(1L, outcome)));
        var snapshot =
                new Snapshot(
                        tenants.state(),
                        new SessionImage(0, new TreeMap<>(Map.of(CLIENT, session))));
        ByteBuf bytes = Unpooled.buffer();
        SnapshotCodec.write(bytes, snapshot);
        Snapshot decoded = SnapshotCodec.read(bytes);
        assertThat(decoded.equals(snapshot)).as("the decoded snapshot is equal").isTrue();
        return decoded.state();
    }

    private void checkVersion3(ControlState before, Command command) {
        ControlState after = tenants.state();
        assertThat(after.jobs().open().filter(job -> VolumeJobs.isOrphaned(after, job.kind())))
                .isEmpty();
        SettingOwners owners = after.projects().owners();
        assertThat(owners.qosCeilings().keySet()).allMatch(after.volumes()::containsKey);
        assertThat(owners.projectProtections().keySet()).allMatch(after.volumes()::containsKey);
        assertThat(owners.projectFences()).allMatch(after.mappingBook().fencedHosts()::contains);
        assertThat(owners.adminSchedules()).allMatch(after.schedules()::containsKey);
        assertThat(owners.adminJobs()).allMatch(job -> after.jobs().all().get(job).isOpen());
        Command change =
                command instanceof AccessCommand.Administer request ? request.change() : command;
        if (change instanceof ProjectCommand.InProject) {
            checkAdministratorsSettings(before, after);
        }
    }

    /** By comparing states, so that it covers commands that the rules do not think of. */
    private static void checkAdministratorsSettings(ControlState before, ControlState after) {
        SettingOwners owners = before.projects().owners();
        assertThat(before.mappingBook().fencedHosts())
                .allMatch(host ->
                        owners.projectFences().contains(host)
                                || after.mappingBook().fencedHosts().contains(host));
        for (VolumeId id : after.volumeTable().changedSince(before.volumeTable())) {
            VolumeRecord former = before.volumes().get(id);
            VolumeRecord volume = after.volumes().get(id);
            if (former != null) {
                assertThat(former.layers().snapshots().values())
                        .filteredOn(each ->
                                each.isProtected()
                                        && !owners.projectProtectionsOf(id).contains(each.layer()))
                        .allMatch(each ->
                                volume != null
                                        && volume.layers().snapshots().containsKey(each.layer())
                                        && volume.layers()
                                                .snapshots()
                                                .get(each.layer())
                                                .isProtected());
            }
        }
        before.qos()
                .volumes()
                .forEach((id, limits) -> {
                    VolumeRecord volume = after.volumes().get(id);
                    QosLimits ceiling = owners.qosCeilings().getOrDefault(id, limits);
                    assertThat(
                                    volume == null
                                            || volume.isDeleted()
                                            || after.qos().of(id).isWithin(ceiling))
                            .isTrue();
                });
    }
}
