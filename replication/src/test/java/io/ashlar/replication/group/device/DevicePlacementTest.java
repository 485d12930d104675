package io.ashlar.replication.group.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.state.ControlState;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** New replicas avoid a disk that is expected to fail, or cannot take them now. */
class DevicePlacementTest {
    private static final long GIB = 1L << 30;

    private static ChunkDevice device(DeviceId id, long bytes, boolean isWritable) {
        Space space = new Space(bytes, bytes, 0, 0, isWritable, new Space.FileSystem(0, bytes));
        return (ChunkDevice)
                Proxy.newProxyInstance(
                        ChunkDevice.class.getClassLoader(),
                        new Class<?>[] {ChunkDevice.class},
                        (self, method, arguments) ->
                                switch (method.getName()) {
                                    case "id" -> id;
                                    case "space" -> space;
                                    case "hashCode" -> id.hashCode();
                                    case "equals" ->
                                            System.identityHashCode(self)
                                                    == System.identityHashCode(arguments[0]);
                                    case "groups" -> Set.of();
                                    default -> Optional.empty();
                                });
    }

    @Test
    void aDeviceThatCannotTakeANewReplicaNowIsPassedOver() {
        DeviceId deleting = new DeviceId(new UUID(0, 1));
        DeviceId ready = new DeviceId(new UUID(0, 2));
        var placement = new DevicePlacement(new NodeId(1), (_, _, _) -> true, _ -> false);
        placement.add(device(deleting, 2 * GIB, true));
        placement.add(device(ready, GIB, true));

        Optional<ChunkDevice> chosen =
                placement.offer(
                        new PgId(1, 0),
                        ControlState.initial(),
                        device -> device.id().equals(ready));

        assertThat(chosen.map(ChunkDevice::id)).contains(ready);
    }

    @Test
    void aSlowFullOrFailingDeviceIsNoSubstitute() {
        DeviceId deleting = new DeviceId(new UUID(0, 1));
        DeviceId slow = new DeviceId(new UUID(0, 2));
        var placement = new DevicePlacement(new NodeId(1), (_, _, _) -> true, slow::equals);
        placement.add(device(deleting, GIB, true));
        placement.add(device(slow, GIB, true));
        placement.add(device(new DeviceId(new UUID(0, 3)), GIB, false));
        DeviceId failing = new DeviceId(new UUID(0, 4));
        placement.add(device(failing, GIB, true));
        placement.avoid(failing::equals);

        Optional<ChunkDevice> chosen =
                placement.offer(
                        new PgId(1, 0),
                        ControlState.initial(),
                        device -> !device.id().equals(deleting));

        assertThat(chosen.map(ChunkDevice::id)).isEmpty();
    }

    @Test
    void aFailingDeviceIsChosenOnlyIfTheOthersAreFull() {
        DeviceId failing = new DeviceId(new UUID(0, 1));
        DeviceId healthy = new DeviceId(new UUID(0, 2));
        for (boolean hasRoom : List.of(true, false)) {
            var placement = new DevicePlacement(new NodeId(1), (_, _, _) -> true, _ -> false);
            placement.add(device(failing, 2 * GIB, true));
            placement.add(device(healthy, GIB, hasRoom));
            placement.avoid(failing::equals);

            assertThat(
                            placement
                                    .choose(new PgId(1, 0), null, ControlState.initial())
                                    .map(ChunkDevice::id))
                    .contains(hasRoom ? healthy : failing);
        }
    }
}
