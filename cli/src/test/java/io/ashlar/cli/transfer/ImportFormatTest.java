package io.ashlar.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An import does not guess the format of its source. */
class ImportFormatTest {
    private static final int BYTES = 64 << 10;
    private static final String QCOW2 = "QFI\u00FB\0\0\0\3";

    @TempDir private Path files;
    private FakeCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCluster();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static byte[] startingWith(String start, int bytes) {
        return Arrays.copyOf(start.getBytes(StandardCharsets.ISO_8859_1), bytes);
    }

    /** The refusal names the option that imports the bytes as they are, and that option works. */
    private void assertAsks(String name, byte[] contents) throws IOException {
        String file = Files.write(files.resolve(name), contents).toString();
        assertThat(cluster.ashlar("volume", "import", file, "v")).isEqualTo(1);
        assertThat(cluster.err.toString()).contains("--format raw");
        assertThat(cluster.changes).isEmpty();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--format", "raw")).isZero();
        assertThat(cluster.imported).startsWith(contents);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.qcow2",
                "A.VMDK",
                "a-flat.vmdk",
                "a.vhd",
                "a.vhdx",
                "a.vdi",
                "a.ova",
                "a.ash",
                "a.img.xz",
                "a.vma"
            })
    void rawDataUnderTheNameOfAnotherFormatIsRefused(String name) throws IOException {
        assertAsks(name, startingWith("data", BYTES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\n<!DOCTYPE html><title>404</title>",
                "<?xml version='1.0'?><Error/>",
                "VMA\0\0\0\0\1",
                "\u00BE\u00BA\u00FE\u00CA\0\0\0\0",
                "COWD\1\0\0\0",
                "rbd diff v1\n",
                "rbd image v2\n"
            })
    void whatIsKnownNotToBeADiskIsRefusedUnderAnyName(String start) throws IOException {
        assertAsks("a", startingWith(start, BYTES));
    }

    /** Protects the raw export of a volume that itself holds an image. */
    @ParameterizedTest
    @ValueSource(strings = {"a.img", "a.raw", "a", "a.vmdk"})
    void anImageIsUnpackedOnlyIfItsNameAgrees(String name) throws IOException {
        assertAsks(name, startingWith(QCOW2, BYTES));
        assertThat(cluster.err.toString()).contains("--format qcow2");
    }

    @Test
    void aFileThatEndsWithinASectorIsRefused() throws IOException {
        assertAsks("a.img", startingWith("data", BYTES - 1));
    }

    @Test
    void theContentsMustHaveTheGivenFormat() throws IOException {
        String file = Files.write(files.resolve("a"), startingWith("data", BYTES)).toString();
        assertThat(cluster.ashlar("volume", "import", file, "v", "--format", "vdi")).isEqualTo(1);
        assertThat(cluster.changes).isEmpty();
    }

    /** An import would take such a file for what its name says. */
    @Test
    void anExportIsNotRawByDefaultUnderTheNameOfAnotherFormat() {
        cluster.contents = startingWith(QCOW2, BYTES);
        Path file = files.resolve("db.qcow2");
        assertThat(cluster.ashlar("volume", "export", "db", file.toString())).isEqualTo(2);
        assertThat(cluster.err.toString()).contains("--format");
        assertThat(file).doesNotExist();
    }
}
