package io.ashlar.cli.libvirt;

import io.ashlar.common.Naa;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** How a hypervisor reaches a volume. */
sealed interface Source {
    /** A block device of the hypervisor's kernel. */
    sealed interface Device extends Source {
        /** The device's path, which is the same on every host. */
        String path();
    }

    /** open-iscsi and dm-multipath; discovery through one portal finds the others. */
    record Multipath(UUID identity, String target, Portal portal) implements Device {
        @Override
        public String path() {
            return "/dev/disk/by-id/dm-uuid-mpath-" + Naa.wwid(identity);
        }
    }

    /** NVMe/TCP with native multipathing; discovery through one portal finds the others. */
    record Nvme(UUID identity, Portal portal) implements Device {
        @Override
        public String path() {
            return "/dev/disk/by-id/nvme-uuid." + identity;
        }
    }

    /**
     * QEMU's own iSCSI initiator, which uses one portal.
     *
     * @param initiator null if the volume is mapped to any host, so that QEMU may choose a name
     */
    record Qemu(String target, int lun, Portal portal, @Nullable String initiator, boolean hasChap)
            implements Source {
        /**
         * The UUID of the libvirt secret. It is the same for all volumes of the host and on all
         * hypervisors, which migration requires.
         */
        UUID secret() {
            return UUID.nameUUIDFromBytes(
                    (target + "/" + initiator).getBytes(StandardCharsets.UTF_8));
        }
    }
}
