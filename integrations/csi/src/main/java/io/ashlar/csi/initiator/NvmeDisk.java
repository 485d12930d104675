package io.ashlar.csi.initiator;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.rpc.Backoff;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * A namespace. The kernel adds and removes it with its mapping, and accepts only paths that report
 * the same UUID.
 */
record NvmeDisk(UUID volume) implements Disk {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @Override
    public Optional<BlockDevice> find() {
        // Reading "uuid" instead would make the kernel log a warning for local disks without one.
        String wwid = "uuid." + volume;
        return BlockDevice.matching("nvme\\d+n\\d+").stream()
                .filter(device -> device.read("wwid").equals(wwid))
                .findFirst();
    }

    @Override
    public BlockDevice attach(Attachment attachment) throws IOException {
        return await(attachment.target().name(), attachment.bytes());
    }

    @Override
    public void grow(BlockDevice device, long bytes) throws IOException {
        await(device.read("device/subsysnqn"), bytes);
    }

    private BlockDevice await(String subsystem, long bytes) throws IOException {
        var backoff = new Backoff(TIMEOUT);
        do {
            BlockDevice device = find().orElse(null);
            if (device != null && device.bytes() >= bytes && device.isAt(device.node())) {
                return device;
            }
            NvmeFabric.rescan(subsystem);
        } while (backoff.pause());
        throw new CsiException(
                Code.UNAVAILABLE,
                "no NVMe namespace of %d bytes appeared for volume %s; check its size and mappings with 'ashlar volume show id:%2$s'",
                bytes,
                volume);
    }
}
