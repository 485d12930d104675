package io.ashlar.systemtests.upgrade;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds errors and crashes in the systemd journal of one node.
 *
 * <p>Old releases log a Raft request that arrives during a graceful shutdown as an error. That
 * message is accepted from their processes only.
 */
public final class JournalErrors {
    private static final Pattern RAFT_CLOSING =
            Pattern.compile("ServerNotReadyException: .* current state is (CLOSING|CLOSED)$");

    private final Set<String> oldProcesses = new HashSet<>();

    public void addOldRelease(long pid) {
        oldProcesses.add(" ashlar[" + pid + "]: ");
    }

    public List<String> in(List<String> journal) {
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < journal.size(); i++) {
            String line = journal.get(i);
            String cause = i + 1 < journal.size() ? journal.get(i + 1) : "";
            if (line.contains("Scheduled restart")
                    || (line.contains(" ERROR ") && !isOldRaftShutdown(line, cause))) {
                errors.add(line);
            }
        }
        return errors;
    }

    private boolean isOldRaftShutdown(String line, String cause) {
        return oldProcesses.stream().anyMatch(line::contains)
                && line.contains(" RaftServer$Division: ")
                && RAFT_CLOSING.matcher(cause).find();
    }
}
