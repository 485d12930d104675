package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.UnpackedDebian;
import io.ashlar.benchmarks.tools.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Ceph with one monitor, one manager and three OSDs, a pool with three copies, and an image that
 * tgt serves over iSCSI.
 */
final class CephCluster implements Store {
    private static final int OSDS = 3;
    private static final int GROUPS = 32;
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Pattern VERSION = Pattern.compile("ceph version ([0-9.]+)");

    private static final List<String> PACKAGES =
            List.of("ceph-mon", "ceph-mgr", "ceph-osd", "ceph-common", "tgt-rbd");

    private final Workplace place;
    private final UnpackedDebian debian;
    private final List<Process> daemons = new ArrayList<>();
    private final TgtServer target;

    CephCluster(Workplace place, int volumeMebibytes) {
        this.place = place;
        this.debian = new UnpackedDebian(place, "ceph", PACKAGES);
        UUID cluster = UUID.randomUUID();
        configure(cluster, (4L * volumeMebibytes) << 20);
        startMonitor(cluster);
        daemon("ceph-mgr", "x");
        for (int osd = 0; osd < OSDS; osd++) {
            startOsd(osd);
        }
        ceph("osd", "pool", "create", "rbd", Integer.toString(GROUPS), Integer.toString(GROUPS));
        ceph("osd", "pool", "application", "enable", "rbd", "rbd");
        Workplace.await("all of Ceph's groups are clean", START_LIMIT, this::isClean, this::state);
        debian.run(
                "rbd",
                "-c",
                "/srv/ceph.conf",
                "create",
                "--size",
                Integer.toString(volumeMebibytes),
                "--image-feature",
                "layering",
                "rbd/volume");
        this.target = TgtServer.ofCeph(place, debian, "rbd/volume");
    }

    /**
     * Uses Ceph's defaults except for paths and the RBD cache, which would acknowledge writes that
     * no OSD has yet.
     */
    private void configure(UUID cluster, long osdBytes) {
        String text =
                """
                [global]
                fsid = %s
                mon_host = v2:127.99.1.1:3300
                public_addr = 127.99.1.1
                cluster_addr = 127.99.1.1
                auth_cluster_required = none
                auth_service_required = none
                auth_client_required = none
                osd_pool_default_size = 3
                osd_pool_default_min_size = 2
                osd_crush_chooseleaf_type = 0
                osd_objectstore = bluestore
                bluestore_block_size = %s
                bluestore_block_create = true
                osd_memory_target = 1610612736
                rbd_cache = false
                run_dir = /run
                admin_socket = /run/$name.asok
                pid_file = /run/$name.pid
                log_file = /srv/$name.log
                mon_data = /srv/mon
                mgr_data = /srv/mgr
                osd_data = /srv/osd$id
                """
                        .formatted(cluster, Math.max(osdBytes, 4L << 30));
        try {
            Files.writeString(debian.state().resolve("ceph.conf"), text);
            for (String directory : List.of("mon", "mgr", "osd0", "osd1", "osd2")) {
                Files.createDirectory(debian.state().resolve(directory));
            }
        } catch (IOException e) {
            throw new BenchmarkException("Ceph cannot be configured: " + e.getMessage());
        }
    }

    private void startMonitor(UUID cluster) {
        debian.run(
                "monmaptool",
                "--create",
                "--fsid",
                cluster.toString(),
                "--addv",
                "a",
                "[v2:127.99.1.1:3300]",
                "/srv/monmap");
        debian.run(
                "ceph-mon", "-c", "/srv/ceph.conf", "-i", "a", "--mkfs", "--monmap", "/srv/monmap");
        daemon("ceph-mon", "a");
        // The command waits for a monitor by itself.
        ceph("--connect-timeout", "30", "status");
    }

    private void startOsd(int number) {
        String id = Integer.toString(number);
        String identity = UUID.randomUUID().toString();
        ceph("osd", "new", identity);
        debian.run("ceph-osd", "-c", "/srv/ceph.conf", "-i", id, "--mkfs", "--osd-uuid", identity);
        daemon("ceph-osd", id);
    }

    private void daemon(String program, String id) {
        daemons.add(
                debian.start(program + "-" + id, program, "-c", "/srv/ceph.conf", "-i", id, "-f"));
    }

    private String ceph(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ceph", "-c", "/srv/ceph.conf"));
        command.addAll(List.of(arguments));
        return debian.run(command.toArray(String[]::new));
    }

    private boolean isClean() {
        for (Process daemon : daemons) {
            if (!daemon.isAlive()) {
                throw new BenchmarkException("a daemon of Ceph's has ended; " + state());
            }
        }
        String said = ceph("status", "--format", "json");
        JsonNode groups =
                JsonMapper.shared().readTree(said.substring(said.indexOf('{'))).path("pgmap");
        int clean = 0;
        for (JsonNode state : groups.path("pgs_by_state")) {
            if (state.path("state_name").asString().equals("active+clean")) {
                clean += state.path("count").asInt();
            }
        }
        return clean >= GROUPS && clean == groups.path("num_pgs").asInt();
    }

    private String state() {
        StringBuilder state = new StringBuilder("its last words:");
        for (String name :
                List.of("ceph-mon-a", "ceph-mgr-x", "ceph-osd-0", "ceph-osd-1", "ceph-osd-2")) {
            state.append("%n%s: %s".formatted(name, place.said(name).strip()));
        }
        return state.toString();
    }

    @Override
    public String version() {
        String said = debian.run("ceph", "--version");
        Matcher version = VERSION.matcher(said);
        return "Ceph " + (version.find() ? version.group(1) : said.strip());
    }

    @Override
    public Lun lun() {
        return target.lun();
    }

    @Override
    public List<Long> processes() {
        List<Long> all = new ArrayList<>(daemons.stream().map(Process::pid).toList());
        all.addAll(target.processes());
        return all;
    }
}
