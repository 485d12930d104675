package io.ashlar.replication.group.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.DeviceId;
import io.ashlar.replication.group.shared.ReconcileBudget.Permit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The budget bounds memory, and no request waits for ever. */
final class ReconcileBudgetTest {
    private static final DeviceId DISK = new DeviceId(new UUID(0, 1));
    private static final DeviceId OTHER_DISK = new DeviceId(new UUID(0, 2));

    private final ReconcileBudget budget = new ReconcileBudget(10);
    private final List<String> granted = new ArrayList<>();

    private Permit request(String name, DeviceId device, long bytes) {
        Permit permit = budget.permit(device, bytes, () -> granted.add(name));
        if (permit.acquire()) {
            granted.add(name);
        }
        return permit;
    }

    /** Protects a large request from a stream of small ones. */
    @Test
    void requestsAreGrantedInOrder() {
        Permit first = request("first", DISK, 4);
        Permit second = request("second", DISK, 4);
        request("large", DISK, 8);
        request("small", DISK, 1);
        first.release();
        assertThat(granted).containsExactly("first", "second");
        second.release();
        assertThat(granted).containsExactly("first", "second", "large", "small");
    }

    /** Protects the groups of a sound disk from one that never completes its reads. */
    @Test
    void aHungDiskDoesNotStopAnother() {
        request("hung", DISK, 10);
        request("behind hung", DISK, 1);
        Permit first = request("first", OTHER_DISK, 20);
        request("second", OTHER_DISK, 1);
        assertThat(granted).containsExactly("hung", "first");
        first.release();
        assertThat(granted).containsExactly("hung", "first", "second");
    }

    /** Protects the count when a lead ends: its permits wait, are held, or are released already. */
    @Test
    void releasingWithdrawsARequestAndCountsOnce() {
        request("held", DISK, 5);
        Permit twice = request("twice", DISK, 5);
        Permit withdrawn = request("withdrawn", DISK, 9);
        request("next", DISK, 5);
        request("last", DISK, 5);
        twice.release();
        twice.release();
        withdrawn.release();
        assertThat(granted).containsExactly("held", "twice", "next");
    }
}
