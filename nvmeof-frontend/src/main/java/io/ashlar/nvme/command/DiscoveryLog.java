package io.ashlar.nvme.command;

import io.ashlar.common.data.Payload;
import java.util.List;

/**
 * Discovery log page, base specification section 5.16.1.23: the ports by which a subsystem is
 * reached.
 *
 * @param generation changes with the contents
 * @param subsystem NQN of all entries
 * @param needsTls whether the requesting host must connect with TLS
 */
public record DiscoveryLog(long generation, String subsystem, List<Port> ports, boolean needsTls) {
    /** Length of the header, and of each entry. */
    private static final int ENTRY_BYTES = 1024;

    private static final int RDMA = 1;
    private static final int TCP = 3;
    private static final int IPV4 = 1;
    private static final int IPV6 = 2;
    private static final int NVM_SUBSYSTEM = 2;

    /**
     * Disabling SQ flow control is supported. The secure channel field stays "not specified": with
     * "not required", nvme-cli 2.3 would request one.
     */
    private static final int REQUIREMENTS = 1 << 2;

    private static final int SECURE_CHANNEL_REQUIRED = 1;

    /** The transport-specific address subtype. For TCP, its first byte is SECTYPE. */
    private static final int TSAS = 768;

    private static final int TLS_1_3 = 2;

    /** TSAS for RDMA: a reliable connection, any provider, and the IP-based connection manager. */
    private static final int RDMA_ADDRESS_SUBTYPE = 0x01_01_01;

    private static final int ADMIN_QUEUE_ENTRIES = 32;

    /**
     * @param id PORTID: the node's number; all portals of a node are one NVM subsystem port
     * @param address IP address as text
     */
    public record Port(TransportType transport, int id, String address, int port) {}

    public DiscoveryLog {
        ports = List.copyOf(ports);
    }

    public Payload encode() {
        Structure data = new Structure(ENTRY_BYTES * (1 + ports.size()));
        data.u64(0, generation).u64(8, ports.size());
        int at = ENTRY_BYTES;
        for (Port port : ports) {
            boolean isRdma = port.transport == TransportType.RDMA;
            data.u8(at, isRdma ? RDMA : TCP)
                    .u8(at + 1, port.address.indexOf(':') >= 0 ? IPV6 : IPV4);
            data.u8(at + 2, NVM_SUBSYSTEM).u8(at + 3, REQUIREMENTS).u16(at + 4, port.id);
            data.u16(at + 6, ConnectRequest.ANY_CONTROLLER).u16(at + 8, ADMIN_QUEUE_ENTRIES);
            data.padded(at + 32, 32, Integer.toString(port.port));
            data.text(at + 256, subsystem).padded(at + 512, 256, port.address);
            if (isRdma) {
                data.u32(at + TSAS, RDMA_ADDRESS_SUBTYPE);
            } else if (needsTls) {
                data.u8(at + 3, REQUIREMENTS | SECURE_CHANNEL_REQUIRED).u8(at + TSAS, TLS_1_3);
            }
            at += ENTRY_BYTES;
        }
        return data.done();
    }
}
