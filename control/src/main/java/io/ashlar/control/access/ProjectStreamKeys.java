package io.ashlar.control.access;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.security.Secrets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Stream keys that show which project they were made for, so that a project's token decrypts only
 * its own exports. The last 8 bytes of such a key are a hash of the project's name and the other
 * 24, which are random. The stream format is unchanged, and a token without a project opens every
 * key.
 */
final class ProjectStreamKeys {
    private static final int TAG_BYTES = 8;

    private ProjectStreamKeys() {}

    static Secret newKey(String project) {
        return Secret.of(tagged(ClusterKeys.newKey(), project));
    }

    static boolean belongsTo(Secret key, String project) {
        return MessageDigest.isEqual(key.reveal(), tagged(key, project));
    }

    private static byte[] tagged(Secret key, String project) {
        byte[] bytes = key.reveal().clone();
        int random = bytes.length - TAG_BYTES;
        String hash = Secrets.hash(project + " " + HexFormat.of().formatHex(bytes, 0, random));
        System.arraycopy(HexFormat.of().parseHex(hash), 0, bytes, random, TAG_BYTES);
        return bytes;
    }
}
