package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Logger;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.api.Schemas.HealthReport;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.preflight.Finding;
import io.ashlar.common.version.Build;
import io.ashlar.control.StorageFeatures;
import io.ashlar.control.checks.BackupChecks;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.checks.SlowChecks;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Severity;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.health.LoggedEvents;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.state.Recovery;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.SlowComponent;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.testsupport.Fixtures;
import io.ashlar.testsupport.ReportedHost;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.HostProtocol;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Provokes and clears each health condition. A new code does not compile without its case. */
class HealthCodesTest extends ApiFixture {
    private static final VolumeId VOLUME = new VolumeId(1);
    private static final LocalChecks LOCAL = new LocalChecks(new NodeId(1));

    /** A problem that is present, and what resolves it. */
    private record Problem(String subject, Runnable resolve) {}

    @ParameterizedTest
    @EnumSource(HealthCode.class)
    void isRaisedAndCleared(HealthCode code) {
        ucxRefusal = Optional.empty();
        assertThat(report())
                .isEqualTo(
                        new HealthReport(
                                "OK",
                                List.of(),
                                List.of(),
                                null,
                                List.of("CHANGE_DELAYED", "LOCK_RELEASE_REQUESTED")));

        Problem problem = provoke(code);
        HealthReport report = report();
        Condition condition = find(report, code).getFirst();
        assertThat(condition.subject()).isEqualTo(problem.subject()).matches(Subjects::isValid);
        assertThat(List.of(condition.message(), condition.effect(), condition.remedy()))
                .allMatch(text -> text.length() > 10 && !text.contains("null"));
        assertThat(report.status().equals("OK")).isEqualTo(code.severity() == Severity.INFO);
        assertThat(new String(send("GET", "/metrics", "").body(), StandardCharsets.UTF_8))
                .contains(
                        "ashlar_health_condition{code=\"%s\",severity=\"%s\",subject=\"%s\",muted=\"false\"} 1\n"
                                .formatted(code, lower(code.severity()), problem.subject()));

        problem.resolve().run();
        assertThat(find(report(), code)).isEmpty();
    }

    @Test
    void aHostIsListedOnceAlthoughTheNodesDifferAboutIt() {
        String subject = losePath().subject();
        Condition other = HealthCode.HOST_PATHS_LOST.about(subject, "other nodes", "connect");
        nodeTwoReports = Json.MAPPER.writeValueAsString(Map.of("conditions", List.of(other)));
        assertThat(find(report(), HealthCode.HOST_PATHS_LOST)).hasSize(1);
    }

    @Test
    void aNodeTellsTheOthersWhichPathsAreMissing() {
        losePath();
        Schemas.HostPaths report = get("/v1/local/paths", Schemas.HostPaths.class);
        assertThat(report.acceptsHosts()).isTrue();
        assertThat(report.missing()).extracting(Schemas.MissingPath::node).containsExactly(2);
    }

    @Test
    void aBrokenDataLaneIsReportedOnceWithTheMtu() {
        NodeRecord sender = metadata.state().nodes().get(new NodeId(3));
        links = new Links(List.of(new Links.Link(sender.id(), new NodeId(1))), List.of());
        localConditions = () -> List.of(LOCAL.dataLane(sender, true, "eth0 with MTU 9000"));

        assertThat(find(report(), HealthCode.LINK_LOST))
                .singleElement()
                .satisfies(condition -> {
                    assertThat(condition.subject()).isEqualTo("link/3-1");
                    assertThat(condition.message())
                            .contains("small frames pass", "eth0 with MTU 9000");
                    assertThat(condition.remedy())
                            .contains("the same MTU", sender.addresses().data());
                });
    }

    @Test
    void encodingAndDecodingReportThatTheyWaitForSpace() {
        encode();
        placeFragmentsOn(3);
        assertThat(find(report(), HealthCode.ENCODING_BLOCKED)).isEmpty();

        Problem low = device("'writable': true, 'hasHeadroom': false");
        assertThat(find(report(), HealthCode.ENCODING_BLOCKED))
                .singleElement()
                .matches(condition -> condition.message().contains("free space in 3"));
        change("PUT", "/v1/pools/default/settings", "{'code': 'none'}");
        assertThat(find(report(), HealthCode.ENCODING_BLOCKED))
                .singleElement()
                .matches(condition -> condition.message().contains("decoding waits"));

        low.resolve().run();
        assertThat(find(report(), HealthCode.ENCODING_BLOCKED)).isEmpty();
    }

    @Test
    void aFullIndexDiskIsNamedAsTheCause() {
        device("'writable': false, 'indexDirectory': '/srv/index/d', 'indexFull': true");
        Condition full = find(report(), HealthCode.DEVICE_FULL).getFirst();
        assertThat(full.message()).contains("the disk of its index, /srv/index, is full");
        assertThat(full.remedy()).contains("indexDirectories");
    }

    @Test
    void mutingADownNodeAlsoMutesItsMissingVote() {
        long now = System.currentTimeMillis();
        down.add(2);
        metadata.apply(
                new HealthCommand.MuteHealth(
                        new HealthMute("NODE_DOWN", "node/2", now + 60_000), now));
        assertThat(find(report(), HealthCode.QUORUM_AT_RISK))
                .singleElement()
                .matches(condition -> condition.mutedUntil() != null);
    }

    /** The state in the seconds before the last voter notices that it has no leader. */
    @Test
    void aLostMajorityIsNotReportedAsAMissingSpare() {
        down.add(2);
        down.add(3);
        assertThat(find(report(), HealthCode.QUORUM_AT_RISK))
                .hasSize(2)
                .allSatisfy(condition -> {
                    assertThat(condition.message()).contains("majority may be lost: 1 of 3");
                    assertThat(condition.remedy()).isEqualTo(HealthCode.NO_QUORUM_REMEDY);
                });
    }

    @Test
    void groupsStayAvailableWhileOnlyTheApiOfANodeIsUnreachable() {
        down.add(2);
        heartbeats.add(2);
        HealthReport report = report();
        assertThat(report.status()).isEqualTo("WARNING");
        assertThat(find(report, HealthCode.GROUPS_DEGRADED)).isEmpty();
        assertThat(find(report, HealthCode.NODE_DOWN).getFirst().message()).contains("heartbeats");
        assertThat(get("/v1/status", Schemas.Status.class).placementGroups().unavailable())
                .isZero();
    }

    private static String lower(Severity severity) {
        return severity.name().toLowerCase(Locale.ROOT);
    }

    private HealthReport report() {
        return get("/v1/health", HealthReport.class);
    }

    private static List<Condition> find(HealthReport report, HealthCode code) {
        return report.conditions().stream().filter(c -> c.code().equals(code.name())).toList();
    }

    private Problem provoke(HealthCode code) {
        return switch (code) {
            case NO_QUORUM -> {
                metadata.inTouch = false;
                yield new Problem("node/1", () -> metadata.inTouch = true);
            }
            case NOT_FOUNDED -> {
                ControlState founded = metadata.state();
                metadata.replaceState(ControlState.initial());
                yield new Problem("cluster", () -> metadata.replaceState(founded));
            }
            case GROUPS_UNAVAILABLE, GROUPS_DEGRADED -> stop(2, "pool/default");
            case LAST_REPLICA, SITE_REDUNDANCY_LOST -> {
                addWitnessAndSites();
                change("POST", "/v1/pools", "{'name': 'both', 'placementGroups': 4}");
                change("DELETE", "/v1/pools/default", "");
                yield stop(2, "pool/both");
            }
            case NODE_IN_MAINTENANCE -> {
                String maintenance = "/v1/nodes/2/maintenance";
                change("POST", maintenance, "{'allowPause': true}");
                yield new Problem(
                        "node/2", () -> change("DELETE", maintenance + "?force=true", ""));
            }
            case IN_SYNC_MIN_LOW -> {
                String settings = "/v1/pools/default/settings";
                change("PUT", settings + "?reduceProtection=true", "{'inSyncMin': 1}");
                yield new Problem(
                        "pool/default", () -> change("PUT", settings, "{'inSyncMin': 2}"));
            }
            case WRITES_NOT_DURABLE -> {
                var inMemory =
                        Finding.critical(
                                Finding.Code.FILE_SYSTEM_VOLATILE, "/disk", "it is tmpfs", "", "");
                var shared =
                        Finding.critical(Finding.Code.DISK_SHARED, "/disk", "it is shared", "", "");
                yield local(
                        "node/1",
                        () -> LOCAL.durability(List.of(inMemory, shared)),
                        () -> LOCAL.durability(List.of(shared)));
            }
            case LAYOUT_UNSAFE -> {
                addWitnessAndSites();
                yield new Problem(
                        "pool/default",
                        () ->
                                change(
                                        "PUT",
                                        "/v1/pools/default/settings?reduceProtection=true",
                                        "{'sites': ['east'], 'replicas': 2}"));
            }
            case FRAGMENTS_DEGRADED -> {
                encode();
                yield stop(2, "pool/default");
            }
            case FRAGMENTS_UNAVAILABLE -> {
                encode();
                down.add(3);
                yield stop(2, "pool/default");
            }
            case FRAGMENTS_UNVERIFIED -> {
                encode();
                // The disk is unmounted, and mounted again.
                NodeRecord node = metadata.state().nodes().get(new NodeId(2));
                metadata.apply(
                        new ClusterCommand.RegisterNode(
                                node.withDeviceBytes(new LinkedHashMap<>())));
                placeFragmentsOn(3);
                metadata.apply(new ClusterCommand.RegisterNode(node));
                placeFragmentsOn(3);
                yield new Problem("pool/default", () -> verifyFragments(node));
            }
            case ENCODING_BLOCKED -> {
                encode();
                placeFragmentsOn(2);
                yield new Problem("pool/default", () -> placeFragmentsOn(3));
            }
            case NODE_DOWN, QUORUM_AT_RISK -> stop(2, "node/2");
            case NODE_STALLED -> reports("node/2", "{'stalled': ['data loop 0']}");
            case NODE_OUT_OF_TOUCH -> reports("node/2", "{'inTouch': false}");
            case LINK_LOST -> {
                links = new Links(List.of(new Links.Link(new NodeId(1), new NodeId(3))), List.of());
                yield new Problem("link/1-3", () -> links = Links.INTACT);
            }
            case NODE_FLAPPING ->
                    local(
                            "node/2",
                            () -> SlowChecks.ofFlapping(List.of(new NodeId(2))),
                            () -> SlowChecks.ofFlapping(List.of()));
            case NODE_SLOW -> slow("node/2", new SlowComponent.Node(new NodeId(2)));
            case LINK_SLOW ->
                    slow("link/1-3", new SlowComponent.Link(new NodeId(1), new NodeId(3)));
            case DEVICE_SLOW -> {
                DeviceId device = new DeviceId(new UUID(1, 2));
                yield slow("device/" + device, new SlowComponent.Device(new NodeId(2), device));
            }
            case DEVICE_HUNG -> {
                var hung = new SlowComponent.Device(new NodeId(2), new DeviceId(new UUID(1, 2)));
                yield local(
                        "device/" + hung.device(),
                        () -> SlowChecks.ofHung(List.of(hung)),
                        () -> SlowChecks.ofHung(List.of()));
            }
            case CLOCK_SKEW ->
                    reports(
                            "node/2",
                            "{'wallMillis': " + (System.currentTimeMillis() - 60_000) + "}");
            case DRAIN_BLOCKED -> blockDrain();
            case NVME_IDS_EXHAUSTED -> exhaustControllerIds();
            case HOST_PATHS_LOST -> losePath();
            case HOST_KEPT_OUT -> keepHostOut();
            case UPGRADE_WAITING ->
                    local(
                            "cluster",
                            () ->
                                    List.of(
                                            UpgradeWait.condition(
                                                    metadata.state(), true, new NodeId(1))),
                            List::of);
            case UPGRADE_INCOMPLETE -> {
                metadata.activate(5);
                run(new Build("1.0", 1, 5), 1, 2, 3);
                run(new Build("2.0", 1, 6), 2);
                yield new Problem("cluster", () -> run(new Build("1.0", 1, 5), 2));
            }
            case UCX_FALLBACK -> {
                ucxRefusal = Optional.of("refused");
                yield new Problem("link/1-3", () -> ucxRefusal = Optional.empty());
            }
            case DEVICE_FAILED -> device("'failure': 'I/O error'");
            case DEVICE_FOREIGN -> device("'failure': 'of another history', 'foreign': true");
            case NODE_STANDBY ->
                    local(
                            "node/1",
                            () ->
                                    List.of(
                                            HealthCode.NODE_STANDBY.about(
                                                    "node/1",
                                                    "node 1 has no Raft log; run 'ashlar node rejoin'")),
                            List::of);
            case DISK_FAILING ->
                    device(
                            "'disks': [{'name': 'sda', 'status': 'FAILING', 'problem': 'it fails'}]");
            case DISK_WORN ->
                    device("'disks': [{'name': 'sda', 'status': 'WORN', 'problem': 'it is old'}]");
            case DISK_HOT ->
                    device(
                            "'disks': [{'name': 'sda', 'status': 'OK', 'temperatureCelsius': 60, 'temperatureLimitCelsius': 60}]");
            case SMART_REPORTS_STALE ->
                    reports(
                            "node/2",
                            "{'wallMillis': %s, 'devices': [{'id': '%s', 'disks': [{'name': 'sda', 'status': 'OK', 'reportedAt': '%s'}]}]}"
                                    .formatted(
                                            System.currentTimeMillis(),
                                            new UUID(2, 2),
                                            Instant.ofEpochMilli(System.currentTimeMillis())
                                                    .minus(Duration.ofHours(3))));
            case DEVICE_FULL -> device("'writable': false, 'nearlyFull': true");
            case BACKGROUND_WRITES_STOPPED -> device("'writable': true, 'hasHeadroom': false");
            case INDEX_DISK_NEARLY_FULL ->
                    new Problem(
                            "node/2",
                            device("'indexDirectory': '/srv/index/d', 'indexNearlyFull': true")
                                    .resolve());
            case DEVICE_NEARLY_FULL -> device("'writable': true, 'nearlyFull': true");
            case SCRUB_OVERDUE -> {
                noteDeepScrub(Duration.ofDays(11));
                yield new Problem("cluster", () -> noteDeepScrub(Duration.ofDays(9)));
            }
            case METADATA_DISK_LOW ->
                    local(
                            "node/1",
                            () -> LOCAL.metadataDisk(Path.of("/metadata"), 100L << 20),
                            () -> LOCAL.metadataDisk(Path.of("/metadata"), 200L << 20));
            case DIRECTORY_EXPOSED ->
                    local(
                            "node/1",
                            () -> LOCAL.directoryModes(List.of(Path.of("/disk"))),
                            () -> LOCAL.directoryModes(List.of()));
            case NODE_NOT_STARTED -> {
                metadata.apply(new AccessCommand.SetNodeKey(new NodeId(4), "", "a".repeat(64)));
                yield new Problem(
                        "node/4",
                        () ->
                                metadata.apply(
                                        new ClusterCommand.RegisterNode(Fixtures.node(4, 104))));
            }
            case METADATA_SNAPSHOT_FAILED ->
                    local(
                            "node/1",
                            () -> LOCAL.stateSnapshots(Optional.of("it decodes to another state")),
                            () -> LOCAL.stateSnapshots(Optional.empty()));
            case TASK_FAILING ->
                    local(
                            "node/1",
                            () -> List.of(LOCAL.taskFailing("schedules", "a bug")),
                            List::of);
            case TASK_STUCK ->
                    local(
                            "node/1",
                            () -> List.of(LOCAL.taskStuck("schedules", Duration.ofMinutes(10))),
                            List::of);
            case BACKUP_FAILED ->
                    local(
                            "node/1",
                            () -> LOCAL.backups(List.of("/disk: the disk is full")),
                            () -> LOCAL.backups(List.of()));
            case NEWER_DATA_KEPT -> {
                metadata.apply(new ClusterCommand.ReportDivergence(new NodeId(2)));
                yield new Problem(
                        "node/2",
                        () ->
                                metadata.apply(
                                        new ClusterCommand.RegisterNode(Fixtures.node(2, 99))));
            }
            case VOLUME_HELD -> recover("volume/db");
            case RECOVERY_OPEN -> recover("cluster");
            case BLOCKS_LOST ->
                    scrub("volume/db", 0, "{'volume': 'db', 'offset': 0, 'bytes': 4096}");
            case REPLICAS_INCONSISTENT -> scrub("node/2", 3, "");
            case READS_FAILED -> log(LogMarkers.READ_FAILED);
            case CORRUPTED_IN_TRANSIT -> log(LogMarkers.CORRUPTED_IN_TRANSIT);
            case CONNECTIONS_REFUSED -> log(LogMarkers.CONNECTION_REFUSED);
            case ERRORS_LOGGED -> log(null);
            case KEY_MISSING -> {
                change("POST", "/v1/volumes", "{'name': 'db', 'size': '1GiB', 'encrypted': true}");
                otherKeys.put(2, List.of());
                yield new Problem("node/2", otherKeys::clear);
            }
            case KEY_FILE_INVALID ->
                    reports("node/2", "{'keys': {'ids': [], 'problem': 'line 2 is not a key'}}");
            case SECRETS_UNENCRYPTED -> {
                var secrets = new ChapSecrets(Secret.of("correct-horse-1"), Optional.empty());
                metadata.apply(new HostCommand.CreateHost("iqn.x:h"));
                metadata.apply(new HostCommand.SetChap("iqn.x:h", Optional.of(secrets)));
                yield new Problem("cluster", () -> change("POST", "/v1/keys/rotate", ""));
            }
            case CLUSTER_OPEN ->
                    local("cluster", () -> LOCAL.exposure(true), () -> LOCAL.exposure(false));
            case CERTIFICATE_EXPIRING ->
                    local("node/1", () -> certificate(20), () -> certificate(44));
            case CA_NOT_YET_VALID -> local("node/1", () -> authority(30), () -> authority(0));
            case WITNESS_HAS_CA_KEY ->
                    local(
                            "node/1",
                            () -> LOCAL.caKey(Path.of("ca.key"), "read-only"),
                            () -> LOCAL.caKey(Path.of("ca.key"), ""));
            case NODE_WARMING_UP ->
                    local(
                            "node/1",
                            () -> LOCAL.warmUp(true, Duration.ofMinutes(2)),
                            () -> LOCAL.warmUp(false, Duration.ofMinutes(2)));
            case OPEN_FILES_LOW ->
                    local(
                            "node/1",
                            () -> LOCAL.openFiles(true, 64),
                            () -> LOCAL.openFiles(false, 1024));
            case CHANGE_DELAYED -> {
                change("PATCH", "/v1/locks", "{'delaySeconds': 60}");
                failure(send("PATCH", "/v1/locks", "{\"delaySeconds\": 0}"), 409);
                long id = metadata.state().locks().pending().getFirst().id();
                yield new Problem(
                        "change/" + id, () -> change("DELETE", "/v1/locks/changes/" + id, ""));
            }
            case LOCK_RELEASE_REQUESTED -> {
                change("POST", "/v1/locks/release", "{'all': true}");
                yield new Problem(
                        "node/1",
                        () ->
                                metadata.apply(
                                        new LockCommand.VoteRelease(
                                                new NodeId(2), Optional.empty(), 0)));
            }
            case BACKUP_LOCKS_EXPIRED -> {
                var last =
                        new BackupRun(
                                1, System.currentTimeMillis() - 120_000, new TreeMap<>(), "", 0, 0);
                backUp(0, status -> status.last(Optional.of(last)));
                lockRepository(60);
                yield new Problem("repository/nas", () -> lockRepository(3600));
            }
            case NOTIFICATION_FAILED -> {
                change("PUT", "/v1/channels/ops", "{'urlSecret': 'http://127.0.0.1:1/'}");
                metadata.apply(new HealthCommand.NoteDelivery("ops", List.of(), "refused"));
                yield new Problem("channel/ops", () -> change("DELETE", "/v1/channels/ops", ""));
            }
            case SCHEDULE_LATE -> delaySchedule();
            case SCHEDULE_EMPTY -> deleteScheduledVolume();
            case PROJECT_LOCKS_UNLIMITED -> lockInProject();
            case SCHEDULE_SKIPS_VOLUME -> importScheduledVolume();
            case MIRROR_LAGGING ->
                    mirror(next -> {
                        next.points.add(new MirrorPoint(new UUID(1, 2), 0, new TreeMap<>(), false));
                        next.acknowledged = Optional.of(new UUID(1, 2));
                    });
            case MIRROR_FAILED ->
                    mirror(next ->
                            next.problems =
                                    new Mirror.Problems(
                                            false, "", "the pool is full; free some space"));
            case MIRROR_NAMES_DIFFER ->
                    mirror(next ->
                            next.extras.observed =
                                    MirrorObservations.NONE.withNamesOnPeer(
                                            new TreeMap<>(
                                                    Map.of(next.volumes.firstKey(), "other"))));
            case MIRROR_INCOMPLETE ->
                    mirror(next ->
                            next.extras.observed =
                                    new MirrorObservations(
                                            0,
                                            new TreeSet<>(),
                                            new TreeSet<>(),
                                            new TreeMap<>(),
                                            "",
                                            "a snapshot is left out"));
            case MIRROR_NO_BACKUP ->
                    mirror(next ->
                            next.extras.observed =
                                    new MirrorObservations(
                                            0,
                                            new TreeSet<>(next.volumes.keySet()),
                                            new TreeSet<>(),
                                            new TreeMap<>(),
                                            "",
                                            ""));
            case MIRROR_SPLIT_BRAIN ->
                    mirror(next -> next.problems = new Mirror.Problems(true, "", ""));
            case MIRROR_MISMATCH ->
                    mirror(next ->
                            next.verification =
                                    new Mirror.Verification(
                                            Optional.empty(), 0, "volume db differs"));
            case VOLUME_BACKUP_FAILED ->
                    backUp(0, status -> status.error("the server is full; free some space"));
            case VOLUME_BACKUP_OVERDUE -> backUp(Duration.ofHours(3).toMillis(), _ -> {});
            case VOLUME_BACKUP_DISPLACED -> displaceBackups();
            case VOLUME_BACKUP_DAMAGED ->
                    backUp(0, status -> status.damagedRuns(new TreeSet<>(List.of(1L))));
            case VOLUME_BACKUP_LOST ->
                    backUp(
                            0,
                            status ->
                                    status.ledger(
                                            status.ledger()
                                                    .withLost(
                                                            new TreeSet<>(List.of("0000000a-1")))));
            case VOLUME_NOT_BACKED_UP -> {
                backUp(0, _ -> {});
                change("DELETE", "/v1/volumes/db", "");
                yield new Problem(
                        "policy/hourly",
                        () ->
                                change(
                                        "DELETE",
                                        "/v1/backup-policies/hourly?reduceProtection=true",
                                        ""));
            }
            case RESTORE_UNPINNED ->
                    local(
                            "volume/db",
                            () ->
                                    List.of(
                                            BackupChecks.unpinned(
                                                    new NodeId(1),
                                                    "db",
                                                    "access is denied; allow writes")),
                            List::of);
            case RESTORE_STALLED ->
                    local(
                            "volume/db",
                            () ->
                                    List.of(
                                            BackupChecks.stalled(
                                                    new NodeId(1),
                                                    "db",
                                                    "it is unreachable; check the network")),
                            List::of);
            case SNAPSHOT_LIMIT -> reachSnapshotLimit();
            case JOB_FAILED -> failJob();
            case JOB_WAITING -> {
                change("POST", "/v1/jobs", "{'kind': 'SCRUB'}");
                change("POST", "/v1/jobs/1/pause", "");
                yield new Problem("job/1", () -> change("POST", "/v1/jobs/1/resume", ""));
            }
        };
    }

    /** The body has single quotes. */
    private void change(String method, String path, String body) {
        ApiResponse response = send(method, path, body.replace('\'', '"'));
        assertThat(response.status())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isBetween(200, 299);
    }

    private Problem stop(int node, String subject) {
        down.add(node);
        return new Problem(subject, down::clear);
    }

    private Problem reports(String subject, String fields) {
        nodeTwoReports = fields.replace('\'', '"');
        return new Problem(subject, () -> nodeTwoReports = "{}");
    }

    private void noteDeepScrub(Duration ago) {
        PgConfig group = metadata.state().placementGroups().values().iterator().next();
        long millis = System.currentTimeMillis() - ago.toMillis();
        ScrubMark mark = new ScrubMark(1, millis, millis, 0, Optional.empty());
        metadata.apply(
                new ClusterCommand.NoteScrubs(
                        group.primary(), new TreeMap<>(Map.of(group.id(), mark))));
    }

    private Problem device(String fields) {
        UUID id = new UUID(2, 2);
        return reports("device/" + id, "{'devices': [{'id': '%s', %s}]}".formatted(id, fields));
    }

    private Problem scrub(String subject, int inconsistent, String lost) {
        return reports(
                subject,
                """
                {'scrub': {'groups': 1, 'running': 0, 'waiting': 0, 'lightDone': 1, 'deepDone': 1,
                 'chunks': 0, 'bytes': 0, 'damaged': 0, 'repaired': 0, 'inconsistent': %s,
                 'unrecoverable': [%s], 'problems': {}}}
                """
                        .formatted(inconsistent, lost));
    }

    private Problem keepHostOut() {
        String name = "iqn.2027-01.test:stale";
        String mapping = "hosts/" + name + "/volumes/changed";
        succeed("POST", "hosts", "{'name': '" + name + "'}");
        succeed("POST", "volumes", "{'name': 'changed', 'size': '1MiB'}");
        succeed("POST", "snapshots", "{'name': 's', 'volumes': ['changed']}");
        succeed("PUT", mapping, "{}");
        ReportedHost host = ReportedHost.ofIscsi(metadata, name);
        host.reads(1, "changed");
        succeed("DELETE", mapping, "");
        succeed("POST", "volumes/changed/snapshots/s/rollback", "{}");
        query("PUT", "/v1/" + mapping, "keepOut=true", "{}");
        return new Problem("host/" + name, () -> host.isQuiet(1, "changed"));
    }

    private Problem losePath() {
        String host = "iqn.2001-04.org.example:db";
        associations.put(HostProtocol.ISCSI, List.of(new AssociationId(host, "a", new NodeId(1))));
        localConditions = api.operations().storage.pathWatch::conditions;
        var path = new Schemas.HostPath(host, 2, "iscsi", "b", "tcp");
        watchPaths(List.of(path));
        watchPaths(List.of());
        return new Problem("host/" + host, () -> watchPaths(List.of(path)));
    }

    /** Runs four rounds, in which node 2 has these paths. */
    private void watchPaths(List<Schemas.HostPath> paths) {
        peerPaths.put(new NodeId(2), new Schemas.HostPaths(paths, List.of(), true, null));
        StorageFeatures storage = api.operations().storage;
        for (int round = 0; round < 4; round++) {
            assertThatCode(storage.pathWatch.task(storage.paths::local).step()::run)
                    .doesNotThrowAnyException();
        }
    }

    private Problem local(
            String subject, Supplier<List<Condition>> bad, Supplier<List<Condition>> good) {
        localConditions = bad;
        return new Problem(subject, () -> localConditions = good);
    }

    private static List<Condition> certificate(int daysLeft) {
        Instant now = Instant.now();
        return LOCAL.certificate(now.plus(Duration.ofDays(daysLeft)), Duration.ofDays(90), now);
    }

    private static List<Condition> authority(int daysAhead) {
        Instant now = Instant.now();
        var authority =
                CertificateAuthority.create(
                        UUID.randomUUID(), now.plus(Duration.ofDays(daysAhead)));
        return LOCAL.authority(authority.certificate().getNotBefore().toInstant(), now);
    }

    private Problem log(Marker marker) {
        AtomicLong nanos = new AtomicLong();
        LoggedEvents events = new LoggedEvents(new NodeId(1), nanos::get);
        Logger logger = (Logger) LoggerFactory.getLogger(HealthCodesTest.class);
        logger.setLevel(ch.qos.logback.classic.Level.WARN);
        events.start();
        logger.addAppender(events);
        logger.warn("a warning without a marker is no condition");
        assertThat(events.conditions()).isEmpty();
        logger.error(marker, "the token ashlar_{} was given as a name", "x".repeat(43));
        logger.detachAppender(events);
        nanos.addAndGet(Duration.ofMinutes(59).toNanos());
        assertThat(events.conditions().getFirst().message())
                .endsWith("[redacted] was given as a name");
        localConditions = events::conditions;
        return new Problem("node/1", () -> nanos.addAndGet(Duration.ofMinutes(1).toNanos()));
    }

    private Problem slow(String subject, SlowComponent.Id id) {
        var slow = new SlowComponent(id, 700_000_000L, 300_000L, 15_000_000_000L);
        return local(subject, () -> SlowChecks.of(List.of(slow)), () -> SlowChecks.of(List.of()));
    }

    private Problem blockDrain() {
        metadata.apply(new ClusterCommand.RegisterNode(Fixtures.node(4, 104)));
        metadata.apply(
                new ClusterCommand.SetAdminState(
                        new NodeId(3), NodeRecord.AdminState.DRAINING, stamp()));
        return stop(4, "node/3");
    }

    private static JobStamp stamp() {
        return new JobStamp(new NodeId(1), System.currentTimeMillis(), true);
    }

    private Problem exhaustControllerIds() {
        for (int id = 4; id <= 64; id++) {
            metadata.apply(
                    new ClusterCommand.RegisterNode(
                            Fixtures.node(id, 1).withNvme("127.0.0.1:" + id)));
        }
        return new Problem(
                "node/64", () -> metadata.apply(new ClusterCommand.RemoveNode(new NodeId(63))));
    }

    private void scheduleVolume(int everySeconds) {
        change("POST", "/v1/volumes", "{'name': 'db', 'size': '1GiB'}");
        change(
                "PUT",
                "/v1/schedules/often",
                "{'volumes': ['db'], 'everySeconds': %s, 'keep': 2}".formatted(everySeconds));
    }

    /** The shortest period is the case in which the newest due time is never a minute old. */
    private Problem deleteScheduledVolume() {
        scheduleVolume(3600);
        change("DELETE", "/v1/volumes/db", "");
        return new Problem("schedule/often", () -> change("POST", "/v1/trash/db/restore", "{}"));
    }

    private Problem lockInProject() {
        assertThat(
                        succeed(
                                        "POST",
                                        "projects",
                                        "{'name': 'acme', 'quotas': {'bytes': 1073741824}}")
                                .path("warning")
                                .asString())
                .contains("--snapshot-capacity SIZE --lock-max TIME");
        succeed("POST", "volumes", "{'name': 'acme:db', 'size': '1MiB'}");
        succeed("POST", "snapshots", "{'volumes': ['acme:db'], 'name': 's'}");
        assertThat(raised(HealthCode.PROJECT_LOCKS_UNLIMITED)).isEmpty();
        succeed("PUT", "volumes/acme:db/snapshots/s/lock", "{'seconds': 3600}");
        return new Problem(
                "project/acme",
                () ->
                        succeed(
                                "PUT",
                                "projects/acme/quotas",
                                "{'bytes': 1073741824, 'snapshotBytes': 1073741824, 'lockSeconds': 3600}"));
    }

    private Problem delaySchedule() {
        scheduleVolume(60);
        long done = metadata.state().schedules().get("often").doneMillis();
        metadata.apply(new SnapshotCommand.NoteSchedule("often", done - 180_000));
        return new Problem(
                "schedule/often",
                () -> metadata.apply(new SnapshotCommand.NoteSchedule("often", done)));
    }

    private Problem displaceBackups() {
        long now = System.currentTimeMillis();
        backUp(
                0,
                status -> {
                    status.last(Optional.of(new BackupRun(9, now, new TreeMap<>(), "", 0, 0)));
                    status.ledger(
                            status.ledger()
                                    .withExtra(
                                            new TreeSet<>(List.of(now - 7_200_000, now - 1, now))));
                });
        change("PATCH", "/v1/locks", "{'delaySeconds': 3600}");
        var ignored = new HealthMute("VOLUME_BACKUP_DISPLACED", "", Long.MAX_VALUE);
        metadata.apply(new HealthCommand.MuteHealth(ignored, 0));
        return new Problem(
                "policy/hourly",
                () -> change("PUT", "/v1/backup-policies/hourly", "{'keepLast': 4}"));
    }

    /** An hourly policy of that age. A successful backup resolves its problem. */
    private Problem backUp(long ageMillis, Consumer<BackupStatusBuilder> problem) {
        change("POST", "/v1/volumes", "{'name': 'db', 'size': '1MiB'}");
        Sealed secrets = KEYS.keys().seal("", new byte[1]);
        metadata.apply(
                new BackupCommand.SetBackupRepository(
                        new BackupRepository(
                                "nas",
                                "/nas",
                                "",
                                "",
                                "",
                                "",
                                secrets,
                                BackupRepository.Options.NONE),
                        Optional.empty()));
        var settings =
                new BackupPolicy.Settings("nas", 3600, 0, new BackupPolicy.Keep(1, 0, 0, 0), 0, 0);
        long now = System.currentTimeMillis();
        metadata.apply(
                new BackupCommand.SetBackupPolicy(
                        "hourly",
                        new TreeSet<>(List.of(VOLUME)),
                        settings,
                        new UUID(1, 1),
                        now - ageMillis));
        BackupStatus begun = metadata.state().backups().policies().get("hourly").status();
        Consumer<Consumer<BackupStatusBuilder>> set =
                change ->
                        metadata.apply(
                                new BackupCommand.SetBackupStatus(
                                        "hourly",
                                        metadata.state()
                                                .backups()
                                                .policies()
                                                .get("hourly")
                                                .revision(),
                                        begun.with(change)));
        set.accept(problem);
        var run = new BackupRun(1, now, new TreeMap<>(), "", 0, 0);
        return new Problem(
                "policy/hourly", () -> set.accept(status -> status.last(Optional.of(run))));
    }

    private Problem mirror(Consumer<Mirror.Draft> problem) {
        change("POST", "/v1/volumes", "{'name': 'db', 'size': '1MiB'}");
        change("POST", "/v1/mirror-peers/north/invitation", "{}");
        metadata.apply(
                new MirrorCommand.CreateMirror(
                        "shop",
                        new UUID(1, 1),
                        "north",
                        new TreeMap<>(Map.of(VOLUME, new UUID(2, 2))),
                        "default",
                        new Mirror.Settings(60, 0, false)));
        MirrorBook healthy = metadata.state().mirrors();
        var next = new Mirror.Draft(healthy.all().get("shop"));
        problem.accept(next);
        metadata.replaceState(metadata.state().withMirrors(healthy.with(next.done())));
        return new Problem(
                "mirror/shop", () -> metadata.replaceState(metadata.state().withMirrors(healthy)));
    }

    private Problem importScheduledVolume() {
        scheduleVolume(3600);
        UUID stream = new UUID(9, 1);
        metadata.apply(new VolumeCommand.BeginImport(VOLUME, epoch(), stream, 0));
        return new Problem(
                "volume/db",
                () -> metadata.apply(new VolumeCommand.CancelImport(VOLUME, epoch(), stream)));
    }

    private long epoch() {
        return metadata.state().volumes().get(VOLUME).accessEpoch();
    }

    private Problem reachSnapshotLimit() {
        scheduleVolume(3600);
        var parts = List.of(new SnapshotCommand.TakeSnapshots.Part(VOLUME, epoch()));
        for (int i = 0; i < Limits.SNAPSHOTS_PER_VOLUME_MAX; i++) {
            metadata.apply(new SnapshotCommand.TakeSnapshots(parts, "s" + i, i));
        }
        return new Problem("volume/db", () -> change("DELETE", "/v1/volumes/db/snapshots/s0", ""));
    }

    private Problem failJob() {
        change("POST", "/v1/volumes", "{'name': 'db', 'size': '1GiB'}");
        Runnable start = () -> change("POST", "/v1/jobs", "{'kind': 'SCRUB', 'volume': 'db'}");
        start.run();
        JobRecord job = metadata.state().jobs().all().get(1L);
        metadata.apply(
                new JobCommand.AdvanceJob(
                        1,
                        job.index(),
                        JobRecord.State.FAILED,
                        0,
                        job.total(),
                        "it was rolled back",
                        stamp()));
        return new Problem("job/1", start);
    }

    /** A recovery that holds a volume. */
    private Problem recover(String subject) {
        change("POST", "/v1/volumes", "{'name': 'db', 'size': '1GiB'}");
        var held = new TreeMap<>(Map.of(VOLUME, Set.of(Hold.OLD_STATE)));
        metadata.replaceState(
                metadata.state()
                        .withRecovery(
                                new Recovery(
                                        2,
                                        1,
                                        2,
                                        2,
                                        2,
                                        new TreeMap<>(),
                                        true,
                                        held,
                                        Optional.empty())));
        return new Problem(
                subject,
                () -> {
                    change("POST", "/v1/recovery/release", "{'volumes': ['db']}");
                    change("POST", "/v1/recovery/finish", "");
                });
    }

    private void addWitnessAndSites() {
        metadata.apply(Fixtures.witness(4));
        for (int node = 1; node <= 3; node++) {
            metadata.apply(
                    new ClusterCommand.SetNodeSite(new NodeId(node), node == 2 ? "west" : "east"));
        }
    }

    private void encode() {
        change("PUT", "/v1/pools/default/settings", "{'code': '2+1', 'force': true}");
    }

    private void verifyFragments(NodeRecord node) {
        metadata.apply(
                new ClusterCommand.ReportHolders(
                        1, node.process(), new TreeMap<>(Map.of(node.devices().getFirst(), 0L))));
        long round = metadata.state().pools().get(1).inventory().round();
        for (PgConfig group : metadata.state().groupsOf(1)) {
            metadata.apply(
                    new ClusterCommand.ReportInventory(group.id(), group.primaryEpoch(), round));
        }
    }

    private void placeFragmentsOn(int nodes) {
        ControlState state = metadata.state();
        var layout = FragmentLayout.of(state.nodes().values(), node -> node.id().value() > nodes);
        metadata.apply(
                new ClusterCommand.PlaceFragments(
                        1, state.pools().get(1).coding().revision(), layout, false));
    }

    private void lockRepository(long seconds) {
        Sealed secrets = metadata.state().backups().repositories().get("nas").secrets();
        var options = new BackupRepository.Options(false, false, false, seconds, 0);
        metadata.apply(
                new BackupCommand.SetBackupRepository(
                        new BackupRepository("nas", "/nas", "", "", "", "", secrets, options),
                        Optional.of(secrets)));
    }
}
