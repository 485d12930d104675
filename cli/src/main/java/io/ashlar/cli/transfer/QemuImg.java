package io.ashlar.cli.transfer;

import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.PrivateFile;
import io.ashlar.cli.common.Shell;
import io.ashlar.cli.image.DamagedImageException;
import io.ashlar.cli.image.ImageLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code qemu-img} to read and write image formats. */
public final class QemuImg {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private QemuImg() {}

    /**
     * @param need the purpose, as in "qcow2 is written by"
     * @param instead the alternative to suggest
     * @throws CliException if it is not installed
     */
    public static void check(String need, String instead) {
        for (String program : List.of("qemu-img", "qemu-nbd")) {
            try {
                run(List.of(program, "--version"));
            } catch (IOException e) {
                throw CliException.failed(
                        "%s %s, which does not run here (%s); install it (Debian: qemu-utils), or %s"
                                .formatted(need, program, e.getMessage(), instead));
            }
        }
    }

    /**
     * Checks an image, and returns its virtual size in bytes.
     *
     * @throws DamagedImageException if a conversion might not yield the whole disk
     * @throws CliException if the image is encrypted, or references files other than adjacent VMDK
     *     extents: its author could have named any file on this machine
     */
    static long diskBytes(Path image, String format) throws IOException {
        List<String> command = new ArrayList<>(List.of("qemu-img", "info", "--output=json"));
        command.addAll(source(image, format));
        String told;
        try {
            told = run(command);
        } catch (IOException e) {
            if (!format.equals("vmdk")) {
                throw e;
            }
            throw new IOException(
                    e.getMessage() + "; if it consists of several files, put all of them beside it",
                    e);
        }
        long bytes;
        try {
            bytes = diskBytes(image, format, MAPPER.readTree(told));
        } catch (JacksonException e) {
            throw new IOException("qemu-img's description of it cannot be parsed", e);
        }
        ImageLayout.check(image, format, bytes);
        if (format.equals("qcow2")) {
            checkReferenceCounts(image);
        }
        return bytes;
    }

    /** A leak counts as damage, because a table that has lost entries looks the same. */
    private static void checkReferenceCounts(Path image) throws IOException {
        // The output has a line for each cluster.
        Process process =
                new ProcessBuilder("qemu-img", "check", "-f", "qcow2", name(image))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (exitCode(process) != 0) {
            throw new DamagedImageException(
                    image, "'qemu-img check' finds errors or leaked clusters");
        }
    }

    static long diskBytes(Path image, String format, JsonNode told) {
        JsonNode own = told.path("format-specific").path("data");
        if (told.path("encrypted").asBoolean(false)) {
            throw CliException.failed(
                    image
                            + " is encrypted; decrypt it first, with its passphrase in a file: "
                            + decrypt(image, format)
                            + "; and import that");
        }
        List<String> others = new ArrayList<>();
        others.add(told.path("backing-filename").asString(""));
        others.add(told.path("full-backing-filename").asString(""));
        others.add(own.path("data-file").asString(""));
        own.path("extents").forEach(part -> others.add(part.path("filename").asString("")));
        for (String other : others) {
            if (!other.isEmpty() && !other.equals(name(image)) && !isExtent(image, format, other)) {
                throw CliException.failed(
                        image
                                + " is incomplete: it depends on the file "
                                + other
                                + "; if you trust both, merge them: "
                                + conversion(image, format)
                                + "; and import that");
            }
        }
        return told.path("virtual-size").asLong();
    }

    /** Whether a file is an extent of a multi-file VMDK image, judged by its name and directory. */
    private static boolean isExtent(Path image, String format, String other) {
        Path part = Path.of(other);
        String name = String.valueOf(part.getFileName());
        return format.equals("vmdk")
                && (name.toLowerCase(Locale.ROOT).endsWith(".vmdk")
                        || name.startsWith(image.getFileName() + "-"))
                && Objects.equals(part.getParent(), image.toAbsolutePath().getParent())
                && Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS);
    }

    private static String decrypt(Path image, String format) {
        return "qemu-img convert --object secret,id=key,file=PASSPHRASE-FILE --image-opts "
                + Shell.quote(
                        "driver="
                                + format
                                + ",encrypt.key-secret=key,file.filename="
                                + image.toString().replace(",", ",,"))
                + " -O qcow2 "
                + Shell.quote(fresh(image, ".qcow2").toString());
    }

    /** The command line that converts an image to a new qcow2 file. */
    static String conversion(Path image, String format) {
        List<String> command = new ArrayList<>(List.of("qemu-img", "convert"));
        command.addAll(source(image, format));
        command.addAll(List.of("-O", "qcow2", name(fresh(image, ".qcow2"))));
        return String.join(" ", command.stream().map(Shell::quote).toList());
    }

    /** An unused name next to a file, with another extension or none. */
    static Path fresh(Path file, String extension) {
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.');
        String stem = dot > 0 ? name.substring(0, dot) : name + ".unpacked";
        Path fresh = file.resolveSibling(stem + extension);
        for (int number = 2; Files.exists(fresh); number++) {
            fresh = file.resolveSibling(stem + "-" + number + extension);
        }
        return fresh;
    }

    /** Decodes all data of an image, and discards it. */
    static void readAll(Path image, String format, long diskBytes) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("qemu-img", "convert", "-n", "--target-is-zero"));
        command.addAll(source(image, format));
        command.addAll(List.of("--target-image-opts", "driver=null-co,size=" + diskBytes));
        run(command);
    }

    /**
     * The arguments that name an image. For some VHD creators qemu-img would derive the size from
     * the geometry, and truncate the disk.
     */
    static List<String> source(Path image, String format) {
        return format.equals("vpc")
                ? List.of(
                        "--image-opts",
                        "driver=vpc,force_size_calc=current_size,file.filename="
                                + name(image).replace(",", ",,"))
                : List.of("-f", format, name(image));
    }

    public static void toQcow2(Path raw, Path file) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".qcow2-part");
        PrivateFile.create(fresh).close();
        run(List.of("qemu-img", "convert", "-f", "raw", "-O", "qcow2", name(raw), name(fresh)));
        PrivateFile.name(fresh, file);
    }

    /** An absolute path, so that qemu-img does not parse a colon as a protocol prefix. */
    private static String name(Path file) {
        return file.toAbsolutePath().toString();
    }

    /** Returns the command's output. */
    private static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (exitCode(process) != 0) {
            throw new IOException(String.join(" ", command) + ": " + said.strip());
        }
        return said;
    }

    private static int exitCode(Process process) throws IOException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
