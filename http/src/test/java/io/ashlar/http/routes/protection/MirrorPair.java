package io.ashlar.http.routes.protection;

import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Two paired clusters with stepped workers. North has the volumes db and logs. */
abstract class MirrorPair {
    static final String SHOP = "mirrors/shop";

    final MirrorSide north = new MirrorSide(1);
    final MirrorSide south = new MirrorSide(2);

    @BeforeEach
    void pair() {
        south.ok("PUT", "mirror-peers/north", south.using(north.invite("south")));
        create("db");
        create("logs");
    }

    @AfterEach
    void stop() {
        north.close();
        south.close();
    }

    void create(String volume) {
        north.ok("POST", "volumes", "{'name': '" + volume + "', 'size': '16MiB'}");
    }

    void mirror(String... volumes) {
        north.ok("PUT", SHOP, "{'volumes': ['" + String.join("', '", volumes) + "']}");
        settle();
    }

    /** Runs the workers until both wait. */
    void settle() {
        for (int round = 0, idle = 0; idle < 2; round++) {
            if (round > 200) {
                throw new AssertionError("the workers never wait: " + south.mirror());
            }
            boolean hasMore = north.workers.step();
            idle = south.workers.step() || hasMore ? 0 : idle + 1;
        }
    }

    void pass(Duration time) {
        north.workers.pass(time);
        south.workers.pass(time);
        settle();
    }

    void sync(MirrorSide source) {
        source.ok("POST", SHOP + "/sync", "");
        settle();
    }

    void failOver(MirrorSide source) {
        source.ok("POST", SHOP + "/failover", "");
        settle();
    }

    static void rename(MirrorSide side, String from, String to) {
        side.ok("PUT", "volumes/" + from + "/name", "{'name': '" + to + "'}");
    }

    static UUID key(MirrorSide side, String volume) {
        return side.mirror().volumes().get(side.volume(volume).id());
    }

    static boolean isVisible(MirrorSide side, String volume) {
        VolumeRecord record = side.volume(volume);
        return !side.metadata.state().isOffline(record.id())
                && (record.anyHostLun() >= 0
                        || !side.ok("GET", "volumes/" + volume, "").path("mappings").isEmpty());
    }
}
