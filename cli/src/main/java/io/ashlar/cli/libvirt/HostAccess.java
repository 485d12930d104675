package io.ashlar.cli.libvirt;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Shell;
import io.ashlar.common.InitiatorName;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One host's access to a volume.
 *
 * @param host null if no host was chosen and the volume is mapped to any host
 */
record HostAccess(@Nullable String host, int lun, boolean isReadOnly, boolean hasChap) {
    private static final int NAMED_MAX = 8;

    /**
     * @param name an initiator name or NQN; null for the volume's only host, or else any host
     * @throws CliException if the host has no access, or the choice is ambiguous
     */
    static HostAccess of(ClusterClient client, Schemas.Volume volume, @Nullable String name) {
        List<Schemas.Mapping> mappings = volume.mappings();
        if (name != null) {
            return ofHost(client, volume, InitiatorName.parse(name));
        }
        if (mappings.size() == 1) {
            return ofHost(client, volume, mappings.getFirst().host());
        }
        if (mappings.isEmpty() || volume.anyHostLun() != null) {
            return anyHost(volume, null, false);
        }
        throw CliException.failed(
                "volume %s is mapped to %s hosts; choose one with --host: %s"
                        .formatted(
                                volume.name(),
                                mappings.size(),
                                mappings.stream()
                                        .limit(NAMED_MAX)
                                        .map(Schemas.Mapping::host)
                                        .collect(Collectors.joining(", "))));
    }

    /** Whether the volume is mapped, and only read-only. */
    static boolean isReadOnlyForAll(Schemas.Volume volume) {
        boolean allHosts =
                volume.mappings().stream().allMatch(each -> Boolean.TRUE.equals(each.readOnly()));
        return allHosts
                && (volume.anyHostLun() == null
                        ? !volume.mappings().isEmpty()
                        : Boolean.TRUE.equals(volume.anyHostReadOnly()));
    }

    private static HostAccess ofHost(ClusterClient client, Schemas.Volume volume, String name) {
        for (Schemas.Host host : client.call(Api.listHosts())) {
            List<String> nqns = host.nqns() == null ? List.of() : host.nqns();
            if (host.name().equalsIgnoreCase(name)
                    || nqns.stream().anyMatch(name::equalsIgnoreCase)) {
                return ofRegistered(volume, host);
            }
        }
        return anyHost(volume, name, false);
    }

    private static HostAccess ofRegistered(Schemas.Volume volume, Schemas.Host host) {
        if (Boolean.TRUE.equals(host.fenced())) {
            throw CliException.failed(
                    "host %s is fenced; restore its access with: ashlar host unfence %s"
                            .formatted(host.name(), Shell.quote(host.name())));
        }
        boolean hasChap = host.chap() != null && host.chap() != Schemas.Chap.NONE;
        for (Schemas.Mapping mapping : volume.mappings()) {
            if (mapping.host().equals(host.name())) {
                boolean isReadOnly = Boolean.TRUE.equals(mapping.readOnly());
                return new HostAccess(host.name(), mapping.lun(), isReadOnly, hasChap);
            }
        }
        return anyHost(volume, host.name(), hasChap);
    }

    private static HostAccess anyHost(
            Schemas.Volume volume, @Nullable String host, boolean hasChap) {
        Integer lun = volume.anyHostLun();
        if (lun == null) {
            throw CliException.failed(
                    "volume %s is not mapped to %s; map it with: ashlar volume map %s %s"
                            .formatted(
                                    volume.name(),
                                    host == null ? "a host" : host,
                                    Shell.quote(volume.name()),
                                    host == null ? "HOST" : Shell.quote(host)));
        }
        return new HostAccess(host, lun, Boolean.TRUE.equals(volume.anyHostReadOnly()), hasChap);
    }
}
