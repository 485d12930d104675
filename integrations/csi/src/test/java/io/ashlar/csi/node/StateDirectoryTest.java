package io.ashlar.csi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.model.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records and publish contexts outlive the driver's process and its version. */
final class StateDirectoryTest {
    private static final UUID ID = new UUID(1, 2);
    private static final String VERSION_1 =
            """
            version=1
            protocol=iscsi
            target=iqn.a:b
            initiator=iqn.c:d
            portals=192.0.2.1:3260,[2001:db8:0::1]:3260
            lun=300
            bytes=4096
            readOnly=false
            blank=true
            stagingPath=/staging
            block=true
            published./pod=ro
            """;
    private static final StagedVolume VOLUME =
            new StagedVolume(
                    ID,
                    new Attachment(
                            new Target(Protocol.ISCSI, "iqn.a:b", "iqn.c:d"),
                            List.of(new Portal("192.0.2.1", 3260), new Portal("2001:db8::1", 3260)),
                            300,
                            4096,
                            false,
                            true),
                    Path.of("/staging"),
                    true,
                    Map.of(Path.of("/pod"), true));

    @TempDir private Path directory;

    @Test
    void readsVersion1() throws IOException {
        assertThat(read(VERSION_1)).contains(VOLUME);
    }

    @Test
    void keepsAnyPathAndIgnoresUnfinishedFiles() throws IOException {
        StagedVolume volume = VOLUME.withTargets(Map.of(Path.of("/a b=c\nblank=x"), false));
        var state = new StateDirectory(directory);
        state.save(volume);
        Files.createFile(directory.resolve(".draft1"));
        assertThat(state.ids()).containsExactly(ID);
        assertThat(state.find(ID)).contains(volume);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "version=2|newer driver",
                "target=a,hostnqn=b|target",
                "portals=-x:1|portals",
                "lun=-1|lun"
            })
    void refusesInvalidValues(String line, String message) {
        assertThatThrownBy(() -> read(VERSION_1 + line)).hasMessageContaining(message);
    }

    private Optional<StagedVolume> read(String text) throws IOException {
        Files.writeString(directory.resolve(ID.toString()), text);
        return new StateDirectory(directory).find(ID);
    }
}
