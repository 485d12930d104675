package io.ashlar.metadata.ratis.links;

import io.ashlar.common.Check;

/** A {@code host:port}; an IPv6 host is in brackets. */
public record Address(String host, int port) {
    public static Address parse(String text) {
        int colon = text.lastIndexOf(':');
        Check.argument(colon > 0, "%s is no host:port address", text);
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        try {
            return new Address(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(text + " is no host:port address", e);
        }
    }
}
