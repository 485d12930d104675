package io.ashlar.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.volume.Front.Sent;
import io.ashlar.volume.rules.FenceRules;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * While a volume is made from a stream nobody sees a half of it, and what comes late from the
 * stream cannot overwrite what hosts wrote after it.
 */
class ImportTest {
    private static final UUID STREAM = new UUID(1, 2);

    private FakeWorld world;
    private VolumeId volume;
    private Front host;
    private Front importer;

    @BeforeEach
    void start() {
        world = new FakeWorld(1, 3, VolumeSettings.defaults(), FenceRules.ALL);
        volume = world.log.createVolume(1 << 20, world.node(1).self, 0);
        world.start();
        world.run(2_000 * FakeWorld.MILLI);
        host = Front.login(world, 2, "host");
        String name = ImportRecord.host(STREAM);
        importer = new Front(world, 3, name, name);
        world.runUntil(() -> importer.association != null);
    }

    private void change(Function<SortedMap<VolumeId, Long>, Command> command) {
        List<Outcome> outcomes = new ArrayList<>();
        world.node(2)
                .volumes
                .snapshots()
                .change(List.of(volume), command, Runnable::run, outcomes::add);
        world.runUntil(() -> !outcomes.isEmpty());
        assertThat(outcomes.getFirst()).isInstanceOf(Outcome.Applied.class);
    }

    private void begin() {
        change(held ->
                FakeLog.assumingDetached(
                        new VolumeCommand.BeginImport(volume, held.get(volume), STREAM, 0)));
    }

    private void finish() {
        change(held ->
                new VolumeCommand.FinishImport(
                        volume, held.get(volume), STREAM, "", new UUID(0, 0), 0));
    }

    private Sent write(Front front, int value) {
        return front.sendUntilTaken(Front.write(volume, 0, 4096, value));
    }

    private int read(Front front) {
        return front.sendUntilTaken(Front.read(volume, 0, 4096)).data()[0];
    }

    @Test
    void hostsAreKeptOutUntilAllOfItHasCome() {
        assertThat(write(importer, 1).error()).isEqualTo(IoError.NO_SUCH_VOLUME);
        assertThat(write(host, 2).result).isEqualTo(IoResult.DONE);
        begin();
        assertThat(write(host, 3).error()).isEqualTo(IoError.RESERVATION_CONFLICT);
        assertThat(host.sendUntilTaken(Front.read(volume, 0, 4096)).error())
                .isEqualTo(IoError.RESERVATION_CONFLICT);
        assertThat(write(importer, 4).result).isEqualTo(IoResult.DONE);
        world.log.move(volume, world.node(2).self);
        assertThat(write(host, 5).error()).isEqualTo(IoError.RESERVATION_CONFLICT);
        assertThat(read(importer)).isEqualTo(4);
        finish();
        assertThat(write(host, 6).result).isEqualTo(IoResult.DONE);
        assertThat(read(host)).isEqualTo(6);
    }

    /** The node by which it comes may not have heard yet that the import is over. */
    @Test
    void aLateWriteOfAnImportIsRefusedByTheOwner() {
        begin();
        assertThat(write(importer, 1).result).isEqualTo(IoResult.DONE);
        world.node(3).metadata.lagNanos = 1_000_000 * FakeWorld.MILLI;
        finish();
        assertThat(write(host, 2).result).isEqualTo(IoResult.DONE);
        assertThat(write(importer, 1).error()).isEqualTo(IoError.RESERVATION_CONFLICT);
        assertThat(read(host)).isEqualTo(2);
    }
}
