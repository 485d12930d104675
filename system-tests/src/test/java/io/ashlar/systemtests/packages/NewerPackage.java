package io.ashlar.systemtests.packages;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a {@code .deb} with {@link NewerFormats}, by compiling the patched classes onto another.
 */
public final class NewerPackage {
    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

    private NewerPackage() {}

    public static Path build(Path deb, Path directory) throws IOException, InterruptedException {
        Path root = Files.createDirectories(directory).resolve("root");
        Path lib = root.resolve("usr/lib/ashlar/lib");
        run("dpkg-deb", "--raw-extract", deb, root);
        patch(lib, directory);

        String version = versionOf(deb) + ".1";
        Files.writeString(directory.resolve("ashlar-version"), version);
        update(lib.resolve("ashlar.jar"), directory, "ashlar-version");
        Path ashlar = root.resolve("usr/bin/ashlar");
        run(
                "env",
                "ASHLAR_CACHE_OPTION=-XX:AOTCacheOutput=" + lib.resolve("cli.aot"),
                ashlar,
                "help");
        Path control = root.resolve("DEBIAN/control");
        Files.writeString(
                control,
                Files.readString(control)
                        .replaceFirst("(?m)^Version: .*", "Version: " + version)
                        .replaceFirst(
                                "(?m)^(Ashlar-Formats: ).*",
                                "$1" + run(ashlar, "upgrade", "supported")));
        Path newer = directory.resolve("ashlar.deb");
        run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z1", "--build", root, newer);
        return newer;
    }

    public static String versionOf(Path deb) throws IOException, InterruptedException {
        return run("dpkg-deb", "--field", deb, "Version");
    }

    private static void patch(Path lib, Path directory) throws IOException, InterruptedException {
        Path classes = directory.resolve("classes");
        List<Object> javac =
                new ArrayList<>(
                        List.of(
                                JDK.resolve("javac"),
                                "-proc:none",
                                "-cp",
                                lib + "/*:" + Packages.HOME.resolve("codegen/target/classes"),
                                "-d",
                                classes));
        for (NewerFormats.Source source : NewerFormats.SOURCES) {
            Path file = directory.resolve(Path.of(source.name() + ".java").getFileName());
            javac.add(Files.writeString(file, source.patched(Packages.HOME)));
        }
        run(javac.toArray());
        for (String module :
                NewerFormats.SOURCES.stream()
                        .map(NewerFormats.Source::module)
                        .distinct()
                        .toList()) {
            try (var jars = Files.newDirectoryStream(lib, "ashlar-" + module + "-*.jar")) {
                update(jars.iterator().next(), classes, "io/ashlar/" + module);
            }
        }
    }

    private static void update(Path jar, Path directory, String entry)
            throws IOException, InterruptedException {
        run(JDK.resolve("jar"), "--update", "--file", jar, "-C", directory, entry);
    }

    private static String run(Object... command) throws IOException, InterruptedException {
        String[] words = List.of(command).stream().map(Object::toString).toArray(String[]::new);
        return Program.run(Duration.ofMinutes(5), words).orThrow().output().strip();
    }
}
