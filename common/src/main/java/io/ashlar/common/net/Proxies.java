package io.ashlar.common.net;

import java.io.IOException;
import java.math.BigInteger;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Opens connections through the proxy that {@code https_proxy} or {@code http_proxy} names. */
public final class Proxies {
    private static final int DEFAULT_PORT = 80;

    /** The JDK reuses a connection only with the same authenticator. */
    private static final Map<String, Authenticator> AUTHENTICATORS = new ConcurrentHashMap<>();

    static {
        // By default, the JDK does not send a password with CONNECT. It reads this property once.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private final Map<String, String> environment;

    public Proxies(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The proxy's variable is not a valid URL. */
    public static final class InvalidVariable extends IOException {
        public static final String REMEDY = "set it to http://[USER:PASSWORD@]HOST:PORT";

        InvalidVariable(String name) {
            super("the variable " + name + " is invalid");
        }
    }

    /** Whether connections to the target go through a proxy. */
    public boolean applyTo(URI target) {
        return !variable(target.getScheme() + "_proxy").isEmpty() && !isExcluded(target);
    }

    public HttpURLConnection open(URI target) throws IOException {
        String name = target.getScheme() + "_proxy";
        String value = variable(name);
        if (value.isEmpty()) {
            return (HttpURLConnection) target.toURL().openConnection();
        }
        if (isExcluded(target)) {
            return (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
        }
        URI proxy = parse(name, value);
        var address =
                InetSocketAddress.createUnresolved(
                        proxy.getHost(), proxy.getPort() < 0 ? DEFAULT_PORT : proxy.getPort());
        var connection =
                (HttpURLConnection)
                        target.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        if (proxy.getUserInfo() != null) {
            authenticate(connection, target, proxy.getUserInfo());
        }
        return connection;
    }

    private String variable(String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .strip();
    }

    /** The message leaves out the value, which may have a password. */
    private static URI parse(String name, String value) throws InvalidVariable {
        try {
            URI proxy = new URI(value.contains("://") ? value : "http://" + value);
            if ("http".equals(proxy.getScheme())
                    && proxy.getHost() != null
                    && proxy.getPort() <= 0xffff) {
                return proxy;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new InvalidVariable(name);
    }

    /**
     * An entry of {@code no_proxy} is a domain or an address with an optional port, a CIDR or *.
     */
    private boolean isExcluded(URI target) {
        String host = target.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        for (String entry : variable("no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
            String domain =
                    entry.replaceFirst("^\\*?\\.", ".")
                            .replaceFirst("^(?!\\.)", ".")
                            .replaceAll("[\\[\\]]", "");
            if (entry.equals("*")
                    || ("." + host).endsWith(domain)
                    || ("." + host + ":" + target.getPort()).endsWith(domain)
                    || isInNetwork(host, entry.split("/", -1))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInNetwork(String host, String[] cidr) {
        if (cidr.length != 2) {
            return false;
        }
        try {
            byte[] address = InetAddress.ofLiteral(host).getAddress();
            byte[] network = InetAddress.ofLiteral(cidr[0]).getAddress();
            int hostBits = address.length * Byte.SIZE - Integer.parseInt(cidr[1]);
            return address.length == network.length
                    && new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength()
                            <= hostBits;
        } catch (IllegalArgumentException _) {
            return false; // The host is a name, or the entry is not a network.
        }
    }

    private static void authenticate(HttpURLConnection connection, URI target, String userInfo) {
        if (target.getScheme().equals("http")) {
            // A streamed upload cannot be repeated after a challenge.
            connection.setRequestProperty(
                    "Proxy-Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(userInfo.getBytes(StandardCharsets.UTF_8)));
        } else {
            connection.setAuthenticator(
                    AUTHENTICATORS.computeIfAbsent(userInfo, ProxyPassword::new));
        }
    }

    private static final class ProxyPassword extends Authenticator {
        private final PasswordAuthentication password;

        ProxyPassword(String userInfo) {
            String[] parts = userInfo.split(":", 2);
            password =
                    new PasswordAuthentication(
                            parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY ? password : null;
        }
    }
}
