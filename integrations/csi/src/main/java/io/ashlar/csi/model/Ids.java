package io.ashlar.csi.model;

import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Volume ids, and the names of objects in the cluster. A volume's id is its identity, which a
 * rename does not change.
 */
public final class Ids {
    private static final Pattern UUID_FORM =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]{0,62}");

    private Ids() {}

    public static Optional<UUID> parse(String text) {
        return Optional.of(text).filter(UUID_FORM.asMatchPredicate()).map(UUID::fromString);
    }

    /** Empty if no volume can have this id. */
    public static Optional<UUID> findVolume(String id) {
        return parse(CsiException.required("the volume id", id));
    }

    public static UUID volume(String id) {
        return findVolume(id)
                .orElseThrow(() ->
                        new CsiException(
                                Code.NOT_FOUND,
                                "there is no volume '%s'; a volume's id is the identity that 'ashlar volume show' prints",
                                id));
    }

    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** The requested name if the cluster accepts it, and otherwise a hash of it. */
    public static String name(String requested) {
        return isName(CsiException.required("name", requested))
                ? requested
                : "csi-" + hash(requested);
    }

    public static UUID hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
