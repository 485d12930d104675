package io.ashlar.benchmarks.features;

import io.ashlar.benchmarks.peers.stores.AshlarCluster;
import io.ashlar.benchmarks.tools.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The steps of the benchmark, in the order in which they run. Each measures one or more rows. */
enum Feature {
    WRITE {
        @Override
        void measure(Subject data, Rig rig) {
            Path image = data.image();
            // Otherwise only the reference would pay for growing the nodes' files.
            String first = data.newName();
            rig.cluster.create(first, data.mebibytes, Map.of());
            data.copyToLun(image, first);
            Rig.delete(rig.cluster, first);
            String volume = data.newName();
            rig.cluster.create(volume, data.mebibytes, Map.of());
            data.time(Row.HOST_WRITE, () -> data.copyToLun(image, volume));
            data.verifyAndDelete(volume);
        }
    },
    IMPORT(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            Path qcow2 = rig.file("image.qcow2");
            importFile(Row.IMPORT_RAW, data.image(), data, rig);
            rig.run(
                    "qemu-img",
                    "convert",
                    "-t",
                    "writeback",
                    "-f",
                    "raw",
                    "-O",
                    "qcow2",
                    data.image(),
                    qcow2);
            importFile(Row.IMPORT_QCOW2, qcow2, data, rig);
            rig.remove(qcow2);
        }

        private static void importFile(Row row, Path file, Subject data, Rig rig) {
            String volume = data.newName();
            data.time(row, () -> rig.ashlar("volume", "import", file, volume));
            data.verifyAndDelete(volume);
        }
    },
    LIVE_IMPORT(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.newName();
            Path pid = rig.file(volume + ".pid");
            Process server =
                    rig.place.start(
                            "qemu-nbd",
                            "qemu-nbd",
                            "--read-only",
                            "--persistent",
                            "--shared=0",
                            "--format=raw",
                            "--bind=127.0.0.1",
                            "--export-name=" + volume,
                            "--pid-file=" + pid,
                            data.image());
            rig.await("qemu-nbd listens", () -> Files.exists(pid) || !server.isAlive());
            data.time(
                    Row.LIVE_IMPORT,
                    () ->
                            rig.ashlar(
                                    "volume",
                                    "live-import",
                                    "nbd://127.0.0.1/" + volume,
                                    volume,
                                    "--wait"));
            Workplace.end(server);
            data.verifyAndDelete(volume);
        }
    },
    RESTIC {
        @Override
        void measure(Subject data, Rig rig) {
            Path image = data.image();
            Path restored = rig.file("restored");
            List<Object> restic = List.of("restic", "--no-cache", "--repo", rig.file("restic"));
            rig.run(restic, "init");
            data.time(Row.RESTIC_BACKUP, () -> rig.run(restic, "backup", image));
            data.time(
                    Row.RESTIC_RESTORE,
                    () -> rig.run(restic, "restore", "latest", "--target", restored));
            rig.remove(restored, rig.file("restic"));
        }
    },
    READ {
        @Override
        void measure(Subject data, Rig rig) {
            String url = rig.url(data.volume());
            Path copy = rig.file("copy.raw");
            List<Object> convert =
                    List.of("qemu-img", "convert", "-W", "-f", "raw", "-O", "raw", url, copy);
            data.time(Row.HOST_READ, () -> rig.run(convert));
            data.verifyAndRemove(copy);
            // QEMU leaves its copy in the page cache, whereas an export is durable.
            data.time(
                    Row.HOST_READ_FSYNC,
                    () -> {
                        Results.Client client = rig.run(convert);
                        rig.run("sync", copy);
                        return client;
                    });
            rig.remove(copy);
        }
    },
    EXPORT(READ) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            Path copy = rig.file("copy.raw");
            data.time(Row.EXPORT_RAW, () -> rig.ashlar("volume", "export", volume, copy));
            data.verifyAndRemove(copy);
        }
    },
    NBD(READ) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            String snapshot = data.newName();
            Path copy = rig.file("copy.raw");
            rig.ashlar("snapshot", "create", volume, snapshot);
            String url = rig.cluster.nbdUrl(volume + "@" + snapshot);
            data.time(Row.NBD, () -> rig.run("nbdcopy", url, copy));
            data.verifyAndRemove(copy);
            rig.ashlar("snapshot", "delete", volume + "@" + snapshot, "--yes");
        }
    },
    SCRUB(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            data.time(Row.SCRUB, () -> rig.job("scrub", "start", volume, "--deep"));
        }
    },
    FLATTEN(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String clone = data.newName();
            String snapshot = data.volume() + "@" + clone;
            rig.ashlar("snapshot", "create", data.volume(), clone);
            rig.ashlar("volume", "clone", snapshot, clone);
            data.time(Row.FLATTEN, () -> rig.job("volume", "flatten", clone));
            data.verifyAndDelete(clone);
            rig.ashlar("snapshot", "delete", snapshot, "--yes");
        }
    },
    XCOPY(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String source = rig.url(data.volume());
            String copy = data.newName();
            rig.cluster.create(copy, data.mebibytes, Map.of());
            // QEMU offloads the copy only between LUNs of one portal.
            String target =
                    source.replaceFirst(
                            "\\d+$", Integer.toString(rig.cluster.volume(copy).lun().number()));
            data.time(
                    Row.XCOPY,
                    () ->
                            rig.run(
                                    "qemu-img",
                                    "convert",
                                    "-C",
                                    "-n",
                                    "-W",
                                    "--target-is-zero",
                                    "-f",
                                    "raw",
                                    "-O",
                                    "raw",
                                    source,
                                    target));
            data.verifyAndDelete(copy);
        }
    },
    MOVE_POOL(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            String pool = data.newName();
            rig.cluster.createPool(pool, rig.cluster.groupsOf("default"));
            rig.cluster.awaitHealthy();
            data.time(Row.MOVE_POOL, () -> rig.job("volume", "move-pool", volume, pool, "--yes"));
            data.verifyVolume(volume);
            data.deleteVolume();
            rig.ashlar("pool", "delete", pool, "--yes");
        }
    },
    STREAM(WRITE, READ) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            Path stream = rig.file("volume.ash");
            data.time(
                    Row.EXPORT_STREAM,
                    () -> rig.ashlar("volume", "export", volume, stream, "--format", "stream"));
            data.deleteVolume();
            data.time(Row.IMPORT_STREAM, () -> rig.ashlar("volume", "import", stream, volume));
            data.adoptVolume();
            rig.remove(stream);
        }
    },
    BACKUP(WRITE, RESTIC) {
        @Override
        void measure(Subject data, Rig rig) {
            Path directory = rig.file("repository");
            Path copy = rig.file("copy.raw");
            rig.run("mkdir", directory);
            String name = backUp(Row.BACKUP, List.of(directory.toString()), data, rig);
            data.time(
                    Row.EXTRACT,
                    () ->
                            rig.ashlar(
                                    "backup",
                                    "extract",
                                    directory,
                                    name,
                                    copy,
                                    "--key-file",
                                    rig.file("key")));
            data.verifyAndRemove(copy);
            restore(Row.RESTORE, name, data, rig);
            rig.remove(directory);
        }
    },
    S3(WRITE, RESTIC) {
        @Override
        void measure(Subject data, Rig rig) {
            List<String> location = new ArrayList<>(rig.s3());
            location.add("s3://backups/" + data.newName());
            restore(Row.RESTORE_S3, backUp(Row.BACKUP_S3, location, data, rig), data, rig);
        }
    },
    ENCODING(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String name = data.newName();
            rig.cluster.createPool(name, rig.cluster.groupsOf("default"));
            rig.cluster.awaitHealthy();
            rig.cluster.create(name, data.mebibytes, Map.of("pool", name));
            data.copyToLun(data.image(), name);
            List<Long> nodes = data.prepare();
            Results.Client client =
                    rig.ashlar(
                            "pool",
                            "set",
                            name,
                            "--code",
                            "2+1",
                            "--cold-after",
                            "1s",
                            "--force",
                            "--yes");
            rig.await("encoding begins", () -> rig.cluster.encodedBytes(name) > 0);
            data.results.time(
                    Row.ENCODING,
                    nodes,
                    () -> {
                        rig.await(
                                "all data is encoded",
                                () -> rig.cluster.encodedBytes(name) > 0.99 * data.dataBytes());
                        return client;
                    });
            data.verifyAndDelete(name);
            rig.ashlar("pool", "delete", name, "--yes");
        }
    },
    START {
        @Override
        void measure(Subject data, Rig rig) {
            data.time(Row.COMMAND_START, () -> rig.ashlar("volume", "list"));
        }
    },
    MIRROR(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            AshlarCluster peer = rig.peer();
            String volume = data.volume();
            String name = data.newName();
            String mirror = "/v1/mirrors/" + name;
            data.time(
                    Row.MIRROR,
                    () -> {
                        Results.Client client = rig.ashlar("mirror", "set", name, volume);
                        rig.cluster.request("POST", mirror + "/sync", Map.of());
                        rig.await(
                                "the point has arrived",
                                () -> rig.cluster.get(mirror).path("pendingPoints").isEmpty());
                        return client;
                    });
            rig.ashlar("mirror", "delete", name, "--yes");
            peer.request("DELETE", mirror + "?force=true&reduceProtection=true", Map.of());
            Rig.delete(peer, volume);
        }
    },

    REBUILD(WRITE) {
        @Override
        void measure(Subject data, Rig rig) {
            String volume = data.volume();
            rig.settle();
            rig.cluster.emptyLastNode();
            rig.cluster.startLastNodeUntil(AshlarCluster.LEARNERS);
            data.results.time(
                    Row.REBUILD,
                    rig.nodes(),
                    () -> {
                        rig.await("all groups are healthy", rig.cluster::isHealthy);
                        return new Results.Client(0, 0);
                    });
            data.verifyVolume(volume);
        }
    };

    /** The features that measure its references. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    final List<Feature> references;

    Feature(Feature... references) {
        this.references = List.of(references);
    }

    abstract void measure(Subject data, Rig rig);

    /** Returns the name of a new repository, and of the policy that has filled it. */
    private static String backUp(Row row, List<String> location, Subject data, Rig rig) {
        String volume = data.volume();
        String name = data.newName();
        rig.ashlar(
                "backup",
                "repository",
                "add",
                name,
                location,
                "--key-file",
                rig.file("key"),
                "--yes");
        data.time(
                row,
                () ->
                        rig.ashlar(
                                "backup",
                                "policy",
                                "set",
                                name,
                                volume,
                                "--repository",
                                name,
                                "--every",
                                "0",
                                "--wait"));
        rig.ashlar("backup", "policy", "delete", name, "--yes");
        return name;
    }

    private static void restore(Row row, String name, Subject data, Rig rig) {
        rig.await(
                "the policy's snapshots are deleted",
                () ->
                        rig.cluster
                                .get("/v1/snapshots?volume=" + data.name)
                                .valueStream()
                                .noneMatch(snapshot ->
                                        snapshot.path("name").asString().contains(name)));
        data.deleteVolume();
        data.time(row, () -> rig.ashlar("backup", "restore", name, name, "--wait"));
        data.adoptVolume();
        rig.ashlar("backup", "repository", "delete", name, "--yes");
    }
}
