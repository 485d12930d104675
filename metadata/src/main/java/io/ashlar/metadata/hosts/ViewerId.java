package io.ashlar.metadata.hosts;

import java.util.Comparator;

/**
 * The part of a host that has its own devices, queues and caches.
 *
 * @param initiator the name with which it logs in
 * @param instance {@link #ISCSI} or {@link #NVME} for the initiator of the operating system, whose
 *     sessions share their devices; otherwise the ISID of a program with its own session, such as
 *     QEMU
 */
public record ViewerId(String initiator, String instance) implements Comparable<ViewerId> {
    public static final String ISCSI = "";
    public static final String NVME = "nvme";

    private static final Comparator<ViewerId> ORDER =
            Comparator.comparing(ViewerId::initiator).thenComparing(ViewerId::instance);

    public boolean usesLuns() {
        return !instance.equals(NVME);
    }

    /** A program keeps its volume open for as long as its session lasts. */
    public boolean isProgram() {
        return usesLuns() && !instance.equals(ISCSI);
    }

    @Override
    public int compareTo(ViewerId other) {
        return ORDER.compare(this, other);
    }
}
