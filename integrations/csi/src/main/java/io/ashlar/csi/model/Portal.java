package io.ashlar.csi.model;

import io.netty.util.NetUtil;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address at which a storage node serves hosts.
 *
 * @param host an IP address in its canonical form, or a name
 */
public record Portal(String host, int port) {
    private static final Pattern FORM = Pattern.compile("\\[?([\\w:][\\w.:-]*)]?:(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    /** Parses {@code HOST:PORT}. The brackets around an IPv6 address are optional. */
    public static Optional<Portal> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX) {
            return Optional.empty();
        }
        byte[] address = NetUtil.createByteArrayFromIpAddressString(parts.group(1));
        String host = address == null ? parts.group(1) : NetUtil.bytesToIpAddress(address);
        return Optional.of(new Portal(host, Integer.parseInt(parts.group(2))));
    }

    @Override
    public String toString() {
        return NetUtil.toSocketAddressString(host, port);
    }
}
