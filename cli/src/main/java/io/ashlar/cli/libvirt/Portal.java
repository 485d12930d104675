package io.ashlar.cli.libvirt;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address at which a node serves hosts.
 *
 * @param host a name or an IP address, without brackets
 */
record Portal(String host, int port) {
    private static final int PORT_MAX = 65535;
    private static final String IPV6 = "[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*";
    private static final Pattern FORM =
            Pattern.compile("(?:\\[(" + IPV6 + ")]|(\\w[\\w.-]*))(?::([0-9]{1,5}))?");

    /**
     * Parses {@code HOST[:PORT]}. An IPv6 address needs brackets only if a port follows.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static Portal parse(String text, int defaultPort) {
        if (text.matches(IPV6)) {
            return new Portal(text, defaultPort);
        }
        Matcher parts = FORM.matcher(text);
        if (parts.matches()) {
            int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
            if (port > 0 && port <= PORT_MAX) {
                return new Portal(parts.group(1) == null ? parts.group(2) : parts.group(1), port);
            }
        }
        throw new IllegalArgumentException(
                "'" + text + "' is not a portal; write 192.0.2.1:3260 or [2001:db8::1]:3260");
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
