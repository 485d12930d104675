package io.ashlar.cli;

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

/** {@code qemu-img}, which knows images of other kinds. */
final class QemuImg {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private QemuImg() {}

    /**
     * @param need what it is for, as in "qcow2 is written by"
     * @param instead what else can be done
     * @throws CliException if it is not there
     */
    static void check(String need, String instead) {
        try {
            run(List.of("qemu-img", "--version"));
        } catch (IOException e) {
            throw CliException.failed(
                    need
                            + " qemu-img, which does not run here ("
                            + e.getMessage()
                            + "); install it (Debian: qemu-utils), or "
                            + instead);
        }
    }

    /**
     * Size of the disk that an image has, in bytes.
     *
     * @throws CliException if nobody here can read it, or if a part of it lies in other files than
     *     those of a VMDK image beside it: whoever wrote the image could have named any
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
        try {
            return diskBytes(image, format, MAPPER.readTree(told));
        } catch (JacksonException e) {
            throw new IOException("qemu-img's description of it cannot be parsed", e);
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
                                + "; if you trust both, merge them: qemu-img convert -f "
                                + format
                                + " -O qcow2 "
                                + TypedCommand.quote(image.toString())
                                + " "
                                + TypedCommand.quote(fresh(image).toString())
                                + "; and import that");
            }
        }
        return told.path("virtual-size").asLong();
    }

    /** A VMDK image is often several files, side by side, which their names tell. */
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
                + TypedCommand.quote(
                        "driver="
                                + format
                                + ",encrypt.key-secret=key,file.filename="
                                + image.toString().replace(",", ",,"))
                + " -O qcow2 "
                + TypedCommand.quote(fresh(image).toString());
    }

    /** A name beside a file for what is made of that; no file has it yet. */
    static Path fresh(Path file) {
        String name = String.valueOf(file.getFileName());
        int dot = name.lastIndexOf('.');
        String stem = dot > 0 ? name.substring(0, dot) : name + ".unpacked";
        Path fresh = file.resolveSibling(stem);
        for (int number = 2; Files.exists(fresh); number++) {
            fresh = file.resolveSibling(stem + "-" + number);
        }
        return fresh;
    }

    /** Writes the plain contents of a disk to a file that is there. */
    static void toRaw(Path image, String format, Path raw) throws IOException {
        List<String> command = new ArrayList<>(List.of("qemu-img", "convert"));
        command.addAll(source(image, format));
        command.addAll(List.of("-O", "raw", name(raw)));
        run(command);
    }

    /**
     * Names an image. Of a VHD the geometry would be taken for its size with some creators, and the
     * disk cut off there.
     */
    private static List<String> source(Path image, String format) {
        return format.equals("vpc")
                ? List.of(
                        "--image-opts",
                        "driver=vpc,force_size_calc=current_size,file.filename="
                                + name(image).replace(",", ",,"))
                : List.of("-f", format, name(image));
    }

    static void toQcow2(Path raw, Path file) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".qcow2-part");
        PrivateFile.create(fresh).close();
        run(List.of("qemu-img", "convert", "-f", "raw", "-O", "qcow2", name(raw), name(fresh)));
        PrivateFile.name(fresh, file);
    }

    /** With a slash in front, so that it takes no colon for the end of a protocol's name. */
    private static String name(Path file) {
        return file.toAbsolutePath().toString();
    }

    /** Gives what it said. */
    private static String run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + ": " + said.strip());
            }
            return said;
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
