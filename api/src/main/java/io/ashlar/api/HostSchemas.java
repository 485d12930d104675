package io.ashlar.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hosts and their mappings. See {@code openapi.yaml}. */
public final class HostSchemas {
    private HostSchemas() {}

    /**
     * A volume mapped to a host.
     *
     * @param group the host group that it comes from; absent if it is the host's own
     * @param readOnly true, or absent
     * @param exclusive true, or absent
     */
    public record Mapping(
            String host,
            String volume,
            int lun,
            @Nullable String group,
            @Nullable Boolean readOnly,
            @Nullable Boolean exclusive) {}

    /** A host group, whose hosts see its volumes. */
    public record HostGroup(String name, List<String> hosts, List<GroupMapping> mappings) {}

    /** A volume mapped to the hosts of a group, or to every host. */
    public record GroupMapping(
            String volume, int lun, @Nullable Boolean readOnly, @Nullable Boolean exclusive) {}

    /** How a host authenticates: not at all, one-way or mutually. */
    public enum Chap {
        NONE,
        ONE_WAY,
        MUTUAL
    }

    /**
     * A host.
     *
     * @param chap the authentication required at iSCSI login; its secrets are never shown
     * @param nqns other names, by which it connects with NVMe
     * @param dhchap how it authenticates over NVMe with DH-HMAC-CHAP
     * @param tls whether it must connect over NVMe with TLS
     * @param fenced true if it has no access to any volume, or absent
     * @param project absent if it is in none, and for that project's own tokens
     */
    public record Host(
            String name,
            @Nullable Chap chap,
            List<Mapping> mappings,
            @Nullable List<String> nqns,
            @Nullable Chap dhchap,
            @Nullable Boolean tls,
            @Nullable Boolean fenced,
            @Nullable String project) {}

    /**
     * An iSCSI session or an NVMe controller.
     *
     * @param host the name by which the cluster knows the host, else the one it connected with
     * @param protocol {@code iscsi} or {@code nvme}
     * @param initiatorPort distinguishes the host's paths to one node
     * @param transport {@code tcp} or {@code rdma}
     */
    public record HostPath(
            String host, int node, String protocol, String initiatorPort, String transport) {
        /** Nodes of earlier releases send no transport. */
        public HostPath {
            transport = transport == null ? "tcp" : transport;
        }
    }

    /**
     * The paths that hosts have now.
     *
     * @param silent nodes that do not respond, whose paths are missing
     */
    public record HostPaths(List<HostPath> paths, List<Integer> silent) {}

    /** Request: a new host group. */
    public record CreateHostGroup(@Nullable String name) {}

    /** Request: a new host. */
    public record CreateHost(@Nullable String name) {}

    /**
     * Request: a host's CHAP secrets, which are never logged.
     *
     * @param secret authenticates the host
     * @param mutualSecret authenticates the target, for mutual CHAP
     */
    public record HostChap(@Nullable String secret, @Nullable String mutualSecret) {
        @Override
        public String toString() {
            return "HostChap[***]";
        }
    }

    /**
     * Request: a host's DH-HMAC-CHAP keys, in the DHHC-1 format.
     *
     * @param secret authenticates the host
     * @param controllerSecret authenticates the controller, if the host asks
     */
    public record HostDhchap(@Nullable String secret, @Nullable String controllerSecret) {
        @Override
        public String toString() {
            return "HostDhchap[***]";
        }
    }

    /** Request: a host's pre-shared key for TLS, in the NVMeTLSkey-1 format. */
    public record HostTls(@Nullable String secret) {
        @Override
        public String toString() {
            return "HostTls[***]";
        }
    }

    /** Request: a new mapping; without {@code lun} the lowest free one is taken. */
    public record MapVolume(
            @Nullable Integer lun,
            @Nullable Boolean readOnly,
            @Nullable Boolean exclusive,
            @Nullable Boolean avoidLunReuse) {}
}
