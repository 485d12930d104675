package io.ashlar.common.crypt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who has the key file reads everything, who has not reads nothing, and no key is ever told. */
class ClusterKeysTest {
    private static final byte[] SECRET = {1, 2, 3};

    @TempDir Path directory;

    @Test
    void theNewestKeySealsAndOlderOnesStillOpen() throws KeyFileException {
        Path file = directory.resolve("keys");
        KeyId first = KeyFile.add(file);
        ClusterKeys old = KeyFile.read(file);
        Sealed before = old.seal("a", SECRET);
        KeyId second = KeyFile.add(file);
        ClusterKeys keys = KeyFile.read(file);
        assertThat(keys.ids()).containsExactly(first, second);
        Sealed after = keys.seal("a", SECRET);
        assertThat(after.key()).isEqualTo(second);
        assertThat(keys.open("a", before)).hasValue(SECRET);
        assertThat(keys.open("a", after)).hasValue(SECRET);
        assertThat(old.open("a", after)).isEmpty();
        assertThat(keys.seal("a", SECRET)).isNotEqualTo(after);
    }

    /** Protects secrets from being put in another's place, or changed. */
    @Test
    void opensNothingElseThanWhatWasSealed() {
        ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        Sealed sealed = keys.seal("a", SECRET);
        assertThat(keys.open("b", sealed)).isEmpty();
        byte[] box = sealed.box().toByteArray();
        box[box.length - 1] ^= 1;
        assertThat(keys.open("a", new Sealed(sealed.key(), Payload.of(box)))).isEmpty();
        assertThat(keys.open("a", new Sealed(sealed.key(), Payload.EMPTY))).isEmpty();
        assertThatThrownBy(() -> ClusterKeys.NONE.seal("a", SECRET))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void secretsOfAHostOpenForThatHostOnly() {
        ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        for (Optional<Secret> target :
                List.of(Optional.<Secret>empty(), Optional.of(Secret.of("target-secret")))) {
            ChapSecrets secrets = new ChapSecrets(Secret.of("host-secret-1"), target);
            SealedChap sealed = SealedChap.of(keys, "h", secrets);
            assertThat(sealed.open(keys, "h")).contains(secrets);
            assertThat(sealed.open(keys, "other")).isEmpty();
            assertThat(sealed.open(ClusterKeys.NONE, "h")).isEmpty();
        }
    }

    /** Protects keys from other users of the machine, and from being shown in messages. */
    @Test
    void refusesFilesThatOthersCanReadOrThatAreDamaged() throws IOException, KeyFileException {
        Path file = directory.resolve("keys");
        assertThatThrownBy(() -> KeyFile.read(file)).hasMessageContaining("ashlar key create");
        KeyFile.add(file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThatThrownBy(() -> KeyFile.read(file)).hasMessageContaining("chmod 600");
        assertThatThrownBy(() -> KeyFile.add(file)).hasMessageContaining("chmod 600");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));

        String good = Files.readString(file);
        String line = good.lines().toList().getLast();
        char digit = line.charAt(40) == '0' ? '1' : '0';
        String damaged = line.substring(0, 40) + digit + line.substring(41);
        for (String wrong : List.of(damaged, line.substring(1), good + line, "# nothing", "")) {
            Files.writeString(file, wrong);
            assertThatThrownBy(() -> KeyFile.read(file))
                    .hasMessageStartingWith(file.toString())
                    .hasMessageMatching("(?s).*; .*")
                    .message()
                    .doesNotContain(line.substring(20, 30));
            assertThatThrownBy(() -> KeyFile.add(file)).isInstanceOf(KeyFileException.class);
            assertThat(Files.readString(file)).isEqualTo(wrong);
        }
        assertThat(ClusterKeys.of(List.of(ClusterKeys.newKey())).toString())
                .matches("\\[[0-9a-f]{16}]");
    }

    /** Protects from a cluster without its keys, since the file went through an editor. */
    @Test
    void readsKeysHoweverTheFileWasSaved() throws IOException, KeyFileException {
        Path file = directory.resolve("keys");
        KeyId id = KeyFile.add(file);
        String good = Files.readString(file);
        for (String saved :
                List.of(
                        "\uFEFF" + good.replace("\n", "\r\n"),
                        good.toUpperCase(Locale.ROOT),
                        good.replaceAll("([0-9a-f]{16}) ", "  $1\t"))) {
            Files.writeString(file, saved);
            assertThat(KeyFile.read(file).ids()).containsExactly(id);
        }
        Files.write(file, ("\uFEFF" + good).getBytes(StandardCharsets.UTF_16LE));
        KeyId next = KeyFile.add(file);
        assertThat(KeyFile.read(file).ids()).containsExactly(id, next);
    }
}
