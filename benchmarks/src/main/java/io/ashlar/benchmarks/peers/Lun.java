package io.ashlar.benchmarks.peers;

/**
 * Where an initiator finds a store's volume.
 *
 * @param target the iSCSI target's name, or the NVMe subsystem's
 * @param number the LUN or NSID
 */
record Lun(Protocol protocol, String address, int port, String target, int number) {
    /** Each has its load generator in {@code src/main/c}. */
    enum Protocol {
        ISCSI("iscsi-load"),
        NVME("nvme-load"),
        FLOOR("floor-load");

        private final String generator;

        Protocol(String generator) {
            this.generator = generator;
        }

        String generator() {
            return generator;
        }
    }

    /** For libiscsi and QEMU. */
    String url() {
        return "iscsi://%s:%s/%s/%s".formatted(address, port, target, number);
    }
}
