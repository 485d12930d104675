package io.ashlar.metadata.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.RandomCommands;
import io.ashlar.metadata.wire.StateExportCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Random logs of format versions 1 to 5 give the states that release 0.7.0 computed from them. The
 * file has a checksum of each log's states. After a change to the generators of commands alone,
 * {@code -Dgolden.update=true} writes it anew.
 */
class FormerRulesTest {
    private static final Path RESULTS = Path.of("src/test/resources/former-rules.txt");
    private static final int SEEDS = 3;
    private static final int COMMANDS = 1000;

    @Test
    void logsGiveTheStatesOfTheRelease() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int format = 1; format <= 5; format++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                lines.add(
                        "format %s, seed %s: %08x".formatted(format, seed, checksum(format, seed)));
            }
        }
        if (Boolean.getBoolean("golden.update")) {
            Files.write(RESULTS, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(RESULTS));
    }

    private static long checksum(int format, int seed) {
        var tenants = new Tenants(format);
        var common = new RandomCommands(seed);
        var protection = new RandomProtection(seed);
        var crc = new CRC32C();
        for (int i = 1; i <= COMMANDS; i++) {
            ControlState state = tenants.state();
            Command command = i % 4 == 0 ? protection.next(state) : common.next(state);
            crc.update(tenants.cluster.apply(command) instanceof Outcome.Applied ? 1 : 0);
            if (i % 50 == 0) {
                ByteBuf bytes = Unpooled.buffer();
                ControlState after = tenants.state();
                StateExportCodec.writeState(
                        bytes, after.withVersions(Versions.INITIAL.withActive(5)));
                crc.update(bytes.nioBuffer());
            }
        }
        return crc.getValue();
    }
}
