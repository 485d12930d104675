package io.ashlar.metadata.access;

import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.Sealed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The API tokens and node keys of a secure cluster. Keys are SHA-256 fingerprints of public keys,
 * in hexadecimal.
 *
 * @param tokens of the API, by name
 * @param nodeKeys the key with which each node joined
 * @param revokedKeys of removed nodes, and replaced ones; the newest last. The oldest are dropped,
 *     and then refused like any unknown key
 */
public record Access(
        SortedMap<String, ApiToken> tokens,
        SortedMap<NodeId, String> nodeKeys,
        List<String> revokedKeys,
        Optional<SsoSettings> sso) {
    public static final int TOKENS_MAX = 1024;
    public static final int REVOKED_KEYS_MAX = 4096;
    public static final Access EMPTY =
            new Access(Collections.emptySortedMap(), Collections.emptySortedMap(), List.of());

    public Access {
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
        nodeKeys = Collections.unmodifiableSortedMap(new TreeMap<>(nodeKeys));
        revokedKeys = List.copyOf(revokedKeys);
    }

    /** Without single sign-on. */
    public Access(
            SortedMap<String, ApiToken> tokens,
            SortedMap<NodeId, String> nodeKeys,
            List<String> revokedKeys) {
        this(tokens, nodeKeys, revokedKeys, Optional.empty());
    }

    public Access withNodeKeys(SortedMap<NodeId, String> keys) {
        return new Access(tokens, keys, revokedKeys, sso);
    }

    public Access withSso(Optional<SsoSettings> settings) {
        return new Access(tokens, nodeKeys, revokedKeys, settings);
    }

    /** Of single sign-on. */
    public Optional<Sealed> clientSecret() {
        return sso.flatMap(SsoSettings::clientSecret);
    }

    public Optional<ApiToken> tokenWithHash(String hash) {
        return tokens.values().stream().filter(token -> token.hash().equals(hash)).findFirst();
    }

    public Access with(ApiToken token) {
        TreeMap<String, ApiToken> all = new TreeMap<>(tokens);
        all.put(token.name(), token);
        return new Access(all, nodeKeys, revokedKeys, sso);
    }

    /** The tokens that it created pass to its own creator, so that they stay in that one's tree. */
    public Access withoutToken(String name) {
        TreeMap<String, ApiToken> all = new TreeMap<>(tokens);
        ApiToken removed = all.remove(name);
        if (removed != null) {
            all.replaceAll((_, token) ->
                    token.creator().equals(name) ? token.withCreator(removed.creator()) : token);
        }
        return new Access(all, nodeKeys, revokedKeys, sso);
    }

    /**
     * The names of a token and of all that it created, directly or not; creators come first.
     *
     * @param spared a descendant that is left out, together with its own descendants
     */
    public List<String> tokenTree(String name, String spared) {
        List<String> tree = new ArrayList<>(List.of(name));
        for (int i = 0; i < tree.size(); i++) {
            for (ApiToken token : tokens.values()) {
                if (token.creator().equals(tree.get(i))
                        && !token.name().equals(spared)
                        && !token.name().equals(name)) {
                    tree.add(token.name());
                }
            }
        }
        return tree;
    }

    /** Revokes the key that the node had before. */
    public Access withNodeKey(NodeId node, String key) {
        Access without = withoutNode(node);
        TreeMap<NodeId, String> all = new TreeMap<>(without.nodeKeys);
        all.put(node, key);
        return new Access(tokens, all, without.revokedKeys, sso);
    }

    /** Revokes the node's key. */
    public Access withoutNode(NodeId node) {
        TreeMap<NodeId, String> all = new TreeMap<>(nodeKeys);
        String key = all.remove(node);
        if (key == null) {
            return this;
        }
        List<String> revoked = new ArrayList<>(revokedKeys);
        revoked.add(key);
        if (revoked.size() > REVOKED_KEYS_MAX) {
            revoked.removeFirst();
        }
        return new Access(tokens, all, revoked, sso);
    }
}
