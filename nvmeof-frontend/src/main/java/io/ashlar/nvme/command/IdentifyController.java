package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;

/**
 * Identify Controller data structure, base specification section 5.17.2.1 (CNS 01h).
 *
 * @param serial of the whole array
 * @param revision of the product
 * @param controllerId CNTLID
 * @param subsystem NQN
 * @param isDiscovery whether it serves discovery, and no I/O
 * @param queueEntriesMax MAXCMD
 * @param capsuleBytesMax most data in a command capsule, in bytes
 */
public record IdentifyController(
        String serial,
        String revision,
        int controllerId,
        String subsystem,
        boolean isDiscovery,
        int queueEntriesMax,
        int capsuleBytesMax,
        TransportType transport) {
    public static final int BYTES = 4096;

    /** Version 2.0 of the base specification. */
    public static final int VERSION = 0x0002_0000;

    /** Greatest NSID; volumes beyond it are not exposed. */
    public static final int NAMESPACE_ID_MAX = 0xFF_FFFF;

    /** Most namespaces that one host sees. */
    public static final int NAMESPACES_MAX = 16_384;

    /** Greatest id of an ANA group: a node's number, or the one of namespaces without an owner. */
    public static final int ANA_GROUP_MAX = 0x1_0000;

    /** Most ANA groups at a time: the nodes of a cluster. */
    public static final int ANA_GROUPS_MAX = 1025;

    /** Most data of one command: 2 to this power times 4 KiB. */
    public static final int MDTS = 8;

    /** Asynchronous event requests that may wait, counted from 0; likewise aborts. */
    public static final int EVENT_REQUESTS_MAX = 3;

    /** KAS: keep-alive timeouts are rounded up to a multiple of this. */
    public static final int KEEP_ALIVE_GRANULARITY_MILLIS = 1000;

    /**
     * CQT. An owner issues no command that is older than 8 s (docs/dev/protocol.md, "Tickets"),
     * even if the controller's node is paused. The rest covers the keep-alive timer's granularity.
     */
    private static final int COMMAND_QUIESCE_MILLIS = 10_000;

    private static final int SEVERAL_PORTS_AND_CONTROLLERS_WITH_ANA = 0x0B;
    private static final int NAMESPACE_AND_ANA_EVENTS = 1 << 8 | 1 << 11;
    private static final long DISCOVERY_EVENTS = 1L << 31;

    /** Host ids of 128 bits, and any command counts as a keep-alive. */
    private static final int ATTRIBUTES = 1 | 1 << 6;

    /** Offsets into log pages, and the pages 00h, 12h and 13h. */
    private static final int LOG_ATTRIBUTES = 1 << 2 | 1 << 5;

    private static final int EFFECTS_LOG = 1 << 1;

    /** Optimized, non-optimized and inaccessible; namespaces may change their group. */
    private static final int ANA_CAPABILITIES = 0x07;

    private static final int ANA_TRANSITION_SECONDS = 10;

    /** One slot, which cannot be written. */
    private static final int FIRMWARE_SLOTS = 1 << 1 | 1;

    private static final int COMPARE_DATASET_MANAGEMENT_WRITE_ZEROES = 1 | 1 << 2 | 1 << 3;

    private static final int RESERVATIONS_VERIFY_COPY = 1 << 5 | 1 << 7 | 1 << 8;
    private static final int FUSED_COMPARE_AND_WRITE = 1;
    private static final int COPY_FORMAT_0 = 1;

    /** Each namespace reports whether it has a cache; a flush applies to one namespace. */
    private static final int VOLATILE_CACHE = 1 | 2 << 1;

    /** Any alignment, and data in the capsule by offset. */
    private static final int SGL_SUPPORT = 1 | 1 << 20;

    private static final int KEYED_SGLS = 1 << 2;
    private static final int TRANSPORT_SGLS = 1 << 21;

    public Payload encode() {
        Structure data = new Structure(BYTES);
        data.padded(4, 20, serial).padded(24, 40, "Ashlar").padded(64, 8, revision);
        data.u8(77, MDTS).u16(78, controllerId).u32(80, VERSION);
        data.u32(92, isDiscovery ? DISCOVERY_EVENTS : NAMESPACE_AND_ANA_EVENTS);
        data.u32(96, ATTRIBUTES).u8(111, isDiscovery ? 2 : 1);
        data.u8(258, EVENT_REQUESTS_MAX).u8(259, EVENT_REQUESTS_MAX);
        data.u8(260, FIRMWARE_SLOTS).u8(261, LOG_ATTRIBUTES | (isDiscovery ? 0 : EFFECTS_LOG));
        data.u16(320, KEEP_ALIVE_GRANULARITY_MILLIS / 100);
        data.u16(514, queueEntriesMax);
        data.u32(
                536, SGL_SUPPORT | (transport == TransportType.RDMA ? KEYED_SGLS : TRANSPORT_SGLS));
        data.text(768, subsystem);
        if (!isDiscovery) {
            data.u8(76, SEVERAL_PORTS_AND_CONTROLLERS_WITH_ANA);
            data.u16(266, HealthLog.TEMPERATURE_WARNING).u16(268, HealthLog.TEMPERATURE_CRITICAL);
            data.u8(342, ANA_TRANSITION_SECONDS).u8(343, ANA_CAPABILITIES);
            data.u32(344, ANA_GROUP_MAX).u32(348, ANA_GROUPS_MAX);
            data.u16(386, COMMAND_QUIESCE_MILLIS);
            data.u8(512, 0x66).u8(513, 0x44);
            data.u32(516, NAMESPACE_ID_MAX);
            data.u16(520, COMPARE_DATASET_MANAGEMENT_WRITE_ZEROES | RESERVATIONS_VERIFY_COPY);
            data.u16(522, FUSED_COMPARE_AND_WRITE).u16(534, COPY_FORMAT_0);
            data.u8(525, VOLATILE_CACHE).u32(540, NAMESPACES_MAX);
            data.u32(1792, (SubmissionEntry.BYTES + capsuleBytesMax) / 16);
            data.u32(1796, CompletionEntry.BYTES / 16);
            data.u8(1803, 1).u16(1804, 1);
        }
        return data.done();
    }
}
