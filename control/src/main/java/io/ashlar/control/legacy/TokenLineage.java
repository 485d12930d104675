package io.ashlar.control.legacy;

import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.state.ControlState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which API token created which. Format version 1 does not record creators, so for its tokens they
 * come from the audit log, for as long as that has their entries.
 */
public final class TokenLineage {
    private static final String CREATION = "POST /v1/tokens";
    private static final Pattern NAME = Pattern.compile("\"name\":\"([^\"]+)\"");

    private final Map<String, ApiToken> tokens;

    /** By token name; includes revoked tokens that the audit log still mentions. */
    private final Map<String, String> creators = new HashMap<>();

    public TokenLineage(ControlState state) {
        tokens = state.access().tokens();
        for (AuditEntry entry : state.administration().audit()) {
            if (entry.action().equals(CREATION)) {
                Matcher name = NAME.matcher(entry.detail());
                // A project's token has another name than the request gave, and a recorded creator.
                if (name.find() && !entry.detail().contains("\"project\":")) {
                    onCreated(name.group(1), entry.token());
                }
            }
        }
        for (ApiToken token : tokens.values()) {
            if (!token.creator().isEmpty()) {
                creators.put(token.name(), token.creator());
            }
        }
    }

    /** A reused name does not inherit the tokens that its former owner created. */
    private void onCreated(String name, String creator) {
        String former = creators.getOrDefault(name, "");
        creators.replaceAll((_, each) -> each.equals(name) ? former : each);
        creators.put(name, creator);
    }

    /** The nearest ancestor that is not known to be revoked. */
    public Optional<String> creatorOf(String name) {
        return ancestors(name).stream()
                .filter(each -> tokens.containsKey(each) || !creators.containsKey(each))
                .findFirst();
    }

    /**
     * The existing tokens that {@code name} created, directly or not.
     *
     * @param spared a descendant that is left out, together with its own descendants
     */
    public List<String> descendants(String name, String spared) {
        return tokens.keySet().stream()
                .filter(token -> !token.equals(name) && !token.equals(spared))
                .filter(token ->
                        ancestors(token).stream()
                                .takeWhile(each -> each.equals(name) || !each.equals(spared))
                                .anyMatch(name::equals))
                .toList();
    }

    private SequencedSet<String> ancestors(String name) {
        SequencedSet<String> found = new LinkedHashSet<>();
        String next = creators.getOrDefault(name, "");
        while (!next.isEmpty() && found.add(next)) {
            next = creators.getOrDefault(next, "");
        }
        return found;
    }
}
