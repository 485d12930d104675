package io.ashlar.control.notify;

import io.ashlar.api.Schemas;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Names;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.InternetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A channel's decrypted settings, as given in the request that set it. */
record Destination(Schemas.SetChannel settings) {
    private static final int RECIPIENTS_MAX = 32;
    private static final int BYTES_MAX = 24 << 10;

    enum Kind {
        MAIL("e-mail"),
        JSON("JSON webhook"),
        SLACK("Slack webhook"),
        TEAMS("Teams webhook"),
        DISCORD("Discord webhook"),
        HEARTBEAT("heartbeat");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    /** Throws a {@link ControlException} if the settings are invalid. */
    Destination {
        if (kind(settings) == Kind.MAIL) {
            List<String> to = Objects.requireNonNullElse(settings.to(), List.of());
            if (to.isEmpty() || to.size() > RECIPIENTS_MAX) {
                throw ControlException.invalid(
                        "e-mail needs 1 to " + RECIPIENTS_MAX + " recipients",
                        "give them with --to");
            }
            to.forEach(Destination::address);
            address(ControlException.required(settings.from(), "from"));
            if (!usesOauth(settings)
                    && ((settings.user() == null) != (settings.passwordSecret() == null)
                            || (settings.user() != null
                                    && Boolean.TRUE.equals(settings.noTls())))) {
                throw ControlException.invalid(
                        "a login needs a user, a password and TLS",
                        "give all of them, or no login");
            }
        }
        if (usesOauth(settings)) {
            checkOauth(settings);
        }
        if (JsonMapper.shared().writeValueAsBytes(settings).length > BYTES_MAX) {
            throw ControlException.invalid(
                    "the channel's settings are too long", "give only the server's own CA");
        }
    }

    private static Kind kind(Schemas.SetChannel settings) {
        boolean isMail = url(settings).getScheme().startsWith("smtp");
        boolean isSlack = Boolean.TRUE.equals(settings.slack());
        String named = settings.kind();
        if (named == null) {
            return isMail ? Kind.MAIL : isSlack ? Kind.SLACK : Kind.JSON;
        }
        return Stream.of(Kind.values())
                .filter(kind ->
                        kind.name().equalsIgnoreCase(named)
                                && kind != Kind.MAIL
                                && !isMail
                                && (!isSlack || kind == Kind.SLACK))
                .findFirst()
                .orElseThrow(() ->
                        ControlException.invalid(
                                "this channel cannot be of the kind " + Names.quoted(named),
                                "give a URL with https://, and one of json, slack, teams, discord and heartbeat"));
    }

    private static boolean usesOauth(Schemas.SetChannel settings) {
        return Stream.of(
                        settings.oauthTokenUrl(),
                        settings.oauthClientId(),
                        settings.oauthClientSecret(),
                        settings.oauthScope())
                .anyMatch(Objects::nonNull);
    }

    private static void checkOauth(Schemas.SetChannel settings) {
        if (kind(settings) != Kind.MAIL
                || Stream.of(settings.oauthClientId(), settings.oauthClientSecret())
                        .anyMatch(text -> text == null || text.isEmpty())
                || settings.passwordSecret() != null
                || Boolean.TRUE.equals(settings.noTls())) {
            throw ControlException.invalid(
                    "OAuth is for e-mail with TLS, and needs a token URL, a client id and its secret",
                    "give all of them, and no password");
        }
        if (parse(Objects.requireNonNullElse(settings.oauthTokenUrl(), ""), "https?")
                .filter(url -> url.getScheme().equals("https") || HttpSender.isLoopback(url))
                .isEmpty()) {
            throw ControlException.invalid(
                    "the OAuth token URL is missing or invalid",
                    "write https://HOST/PATH, without a login");
        }
    }

    private static URI url(Schemas.SetChannel settings) {
        String remedy =
                "write smtp://HOST:PORT, smtps://HOST:PORT or https://HOST/PATH, without a login";
        return parse(ControlException.required(settings.urlSecret(), "urlSecret"), "(smtp|http)s?")
                .orElseThrow(
                        () -> ControlException.invalid("the channel's URL is invalid", remedy));
    }

    /**
     * Empty unless it is a server's URL without a login. Errors must not quote it: it may be
     * secret.
     */
    private static Optional<URI> parse(String text, String schemes) {
        try {
            return Optional.of(new URI(text))
                    .filter(url -> url.getHost() != null && url.getUserInfo() == null)
                    .filter(url -> url.getPort() <= 0xffff)
                    .filter(url -> String.valueOf(url.getScheme()).matches(schemes));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    static InternetAddress address(@Nullable String text) {
        try {
            if (text != null
                    && text.contains("@")
                    && text.chars().noneMatch(Character::isISOControl)) {
                return new InternetAddress(text, true);
            }
        } catch (MessagingException _) {
            // Reported below.
        }
        throw ControlException.invalid(
                Names.quoted(String.valueOf(text)) + " is not an e-mail address",
                "write for example ops@example.com");
    }

    static Destination open(NotificationChannel channel, ClusterKeys keys)
            throws DeliveryException {
        byte[] json =
                keys.open(NotificationChannel.purpose(channel.name()), channel.settings())
                        .orElseThrow(() ->
                                new DeliveryException(
                                        "this node lacks cluster key " + channel.settings().key()));
        return new Destination(JsonMapper.shared().readValue(json, Schemas.SetChannel.class));
    }

    Sealed seal(String name, ClusterKeys keys) {
        return keys.seal(
                NotificationChannel.purpose(name), JsonMapper.shared().writeValueAsBytes(settings));
    }

    URI url() {
        return url(settings);
    }

    Kind kind() {
        return kind(settings);
    }

    boolean usesOauth() {
        return usesOauth(settings);
    }

    List<String> recipients() {
        return Objects.requireNonNullElse(settings.to(), List.of());
    }

    /** With OAuth, the login is the sender's mailbox unless another is named. */
    @Nullable String user() {
        return settings.user() == null && usesOauth()
                ? address(settings.from()).getAddress()
                : settings.user();
    }

    String summary() {
        String host = url().getHost();
        return kind().label
                + (kind() == Kind.MAIL
                        ? " to " + String.join(", ", recipients()) + " through "
                        : " at ")
                + host;
    }
}
