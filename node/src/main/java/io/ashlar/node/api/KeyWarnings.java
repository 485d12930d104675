package io.ashlar.node.api;

import io.ashlar.api.NodeSchemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What an operator should know of cluster keys: who lacks one, and what stays closed there. */
final class KeyWarnings {
    private static final int VOLUMES = 0;
    private static final int HOSTS = 1;

    private KeyWarnings() {}

    private static int[] count(SortedMap<String, int[]> sealed, KeyId by) {
        return sealed.computeIfAbsent(by.toString(), _ -> new int[2]);
    }

    static List<String> of(ControlState state, Map<NodeId, NodeSchemas.Local> answers) {
        SortedMap<String, int[]> sealed = new TreeMap<>();
        for (var volume : state.volumes().values()) {
            volume.key().ifPresent(key -> count(sealed, key.key())[VOLUMES]++);
        }
        int clear = 0;
        for (var host : state.hosts().values()) {
            host.clusterKeys().forEach(key -> count(sealed, key)[HOSTS]++);
            clear += host.clear().isPresent() ? 1 : 0;
        }
        List<String> warnings = new ArrayList<>();
        answers.forEach((node, answer) -> {
            String name = "node " + node.value() + ": ";
            List<String> known = KeyHandlers.ids(answer);
            sealed.forEach((key, counts) -> {
                if (!known.contains(key)) {
                    warnings.add(
                            name
                                    + "cluster key "
                                    + key
                                    + " is missing, so "
                                    + counts[VOLUMES]
                                    + " encrypted volumes are inaccessible there, and "
                                    + counts[HOSTS]
                                    + " hosts cannot log in; put it back into the key file");
                }
            });
            String problem = answer.keys() == null ? null : answer.keys().problem();
            if (problem != null) {
                warnings.add(name + problem);
            }
        });
        if (clear > 0) {
            warnings.add(
                    clear
                            + " hosts' secrets are unencrypted in the control state; 'ashlar key"
                            + " rotate' encrypts them");
        }
        return warnings;
    }
}
