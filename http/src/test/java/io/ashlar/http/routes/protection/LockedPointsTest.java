package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A destination's own schedule keeps points that its source cannot take away. */
class LockedPointsTest extends MirrorPair {
    private void run(long dueMillis) {
        long done = south.metadata.state().schedules().get("daily").doneMillis();
        south.metadata.apply(
                new LockCommand.RunSchedule("daily", done, dueMillis, dueMillis, new TreeMap<>()));
    }

    private List<String> locked(String name) {
        VolumeRecord volume = south.volume(name);
        return south.metadata.state().locks().of(volume.id()).keySet().stream()
                .map(layer -> volume.layers().snapshots().get(layer).name())
                .toList();
    }

    @Test
    void keptPointsOutlastNewerOnesAndAFailover() {
        mirror("db", "logs");
        south.ok(
                "PUT",
                "schedules/daily",
                "{'volumes': ['db', 'logs'], 'everySeconds': 86400, 'keep': 7, 'lockSeconds': 600}");
        run(0);
        run(86_400_000); // no point has arrived
        for (int i = 0; i < 4; i++) {
            sync(north);
        }
        run(2 * 86_400_000);
        assertThat(north.health("SCHEDULE_SKIPS")).isEmpty();
        assertThat(south.health("SCHEDULE_SKIPS")).isEmpty();
        failOver(north);
        sync(south);
        assertThat(south.health("MIRROR")).isEmpty();
        for (String volume : List.of("db", "logs")) {
            assertThat(locked(volume))
                    .containsExactly("daily-19700101-0000", "daily-19700103-0000");
        }
        south.refuses("DELETE", "volumes/db/snapshots/daily-19700101-0000", "", "is locked");
    }

    @Test
    void aLockedSnapshotKeepsItsNameAndTheOthersFollowTheSource() {
        north.ok("PUT", SHOP, "{'volumes': ['db'], 'snapshots': true}");
        for (String name : List.of("kept", "second", "third")) {
            north.ok("POST", "snapshots", "{'volumes': ['db'], 'name': '" + name + "'}");
        }
        settle();
        sync(north);
        south.ok("PUT", "volumes/db/snapshots/kept/lock", "{'seconds': 600}");
        north.ok("PATCH", "volumes/db/snapshots/kept", "{'name': 'other'}");
        north.ok("PATCH", "volumes/db/snapshots/second", "{'name': 'kept'}");
        north.ok("DELETE", "volumes/db/snapshots/third", "");
        sync(north);
        assertThat(south.volume("db").layers().snapshotNamed("third")).isEmpty();
        assertThat(locked("db")).containsExactly("kept");
        assertThat(south.health("MIRROR")).isEmpty();
    }
}
