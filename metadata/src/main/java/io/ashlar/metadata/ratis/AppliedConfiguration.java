package io.ashlar.metadata.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which Ratis keeps the last configuration entry that it has applied. Unlike the newest
 * configuration in the log, that one is known to be committed.
 */
final class AppliedConfiguration {
    static final String FILE = "raft-meta.conf";

    private static final Logger LOG = LoggerFactory.getLogger(AppliedConfiguration.class);

    private AppliedConfiguration() {}

    /**
     * Returns an empty configuration if the file is missing or unreadable.
     *
     * @param current the directory of Ratis's log
     */
    static RaftConfigurationProto read(Path current) {
        try {
            return LogEntryProto.parseFrom(Files.readAllBytes(current.resolve(FILE)))
                    .getConfigurationEntry();
        } catch (IOException e) {
            LOG.debug("no applied configuration: {}", e.toString());
            return RaftConfigurationProto.getDefaultInstance();
        }
    }
}
