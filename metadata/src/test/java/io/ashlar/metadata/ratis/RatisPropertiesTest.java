package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisPropertiesTest {
    /** Protects nodes whose directories have names that Ratis would read as something else. */
    @ParameterizedTest
    @ValueSource(strings = {"/srv/disks,old/m", "/srv/${user.name}/m", "/srv/d\u00E4t\u00E4 /m"})
    void theDirectoryMayHaveAnyName(String name) throws IOException {
        Path directory = Path.of(name);
        EngineConfig config =
                new EngineConfig(
                        new NodeId(1),
                        "127.0.0.1:7462",
                        new UUID(1, 2),
                        directory,
                        List.of(new Voter(new NodeId(1), "127.0.0.1:7462")),
                        true,
                        new UUID(1, 1),
                        EngineConfig.Timing.DEFAULT,
                        why -> {},
                        Optional.empty());
        try (RaftDirectory node = new RaftDirectory(config)) {
            RaftProperties properties = RatisProperties.of(config, node);
            assertThat(RaftServerConfigKeys.storageDir(properties))
                    .containsExactly(directory.resolve("raft").toFile());
            assertThat(RaftServerConfigKeys.removedGroupsDir(properties))
                    .isEqualTo(directory.resolve("removed").toFile());
        }
    }
}
