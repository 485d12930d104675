package io.ashlar.control.notify;

import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.TrustedCas;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * A channel's settings in clear, which are those of the request that set it. Sends messages, and
 * blocks meanwhile.
 */
record Destination(Schemas.SetChannel settings) {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final int RECIPIENTS_MAX = 32;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final int BYTES_MAX = 24 << 10;

    /** Throws a {@link ControlException} if the settings are invalid. */
    Destination {
        URI url = url(settings);
        if (url.getScheme().startsWith("smtp")) {
            List<String> to = Objects.requireNonNullElse(settings.to(), List.of());
            if (to.isEmpty() || to.size() > RECIPIENTS_MAX) {
                throw ControlException.invalid(
                        "e-mail needs 1 to " + RECIPIENTS_MAX + " recipients",
                        "give them with --to");
            }
            to.forEach(Destination::address);
            address(ControlException.required(settings.from(), "from"));
            if ((settings.user() == null) != (settings.passwordSecret() == null)
                    || (settings.user() != null && Boolean.TRUE.equals(settings.noTls()))) {
                throw ControlException.invalid(
                        "a login needs a user, a password and TLS",
                        "give all of them, or no login");
            }
        }
        if (JsonMapper.shared().writeValueAsBytes(settings).length > BYTES_MAX) {
            throw ControlException.invalid(
                    "the channel's settings are too long", "give only the server's own CA");
        }
    }

    private static URI url(Schemas.SetChannel settings) {
        try {
            URI url = new URI(ControlException.required(settings.urlSecret(), "urlSecret"));
            if (url.getHost() != null
                    && url.getUserInfo() == null
                    && url.getPort() <= 0xffff
                    && String.valueOf(url.getScheme()).matches("(smtp|http)s?")) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Reported below, without the URL, which may be secret.
        }
        throw ControlException.invalid(
                "the channel's URL is invalid",
                "write smtp://HOST:PORT, smtps://HOST:PORT or https://HOST/PATH, without a login");
    }

    private static InternetAddress address(@Nullable String text) {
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

    static Destination open(NotificationChannel channel, ClusterKeys keys) throws IOException {
        byte[] json =
                keys.open(NotificationChannel.purpose(channel.name()), channel.settings())
                        .orElseThrow(() ->
                                new IOException(
                                        "this node lacks cluster key " + channel.settings().key()));
        return new Destination(JsonMapper.shared().readValue(json, Schemas.SetChannel.class));
    }

    Sealed seal(String name, ClusterKeys keys) {
        return keys.seal(
                NotificationChannel.purpose(name), JsonMapper.shared().writeValueAsBytes(settings));
    }

    private boolean isMail() {
        return url(settings).getScheme().startsWith("smtp");
    }

    private boolean isSlack() {
        return Boolean.TRUE.equals(settings.slack());
    }

    String summary() {
        String host = url(settings).getHost();
        return isMail()
                ? "e-mail to "
                        + String.join(", ", Objects.requireNonNull(settings.to()))
                        + " through "
                        + host
                : (isSlack() ? "Slack" : "JSON") + " webhook at " + host;
    }

    void send(Notice notice) throws IOException, InterruptedException {
        try {
            String ca = settings.caCertificates();
            SSLContext tls =
                    ca == null
                            ? TrustedCas.ofSystem(System.getenv())
                            : TrustedCas.of(ca.getBytes(StandardCharsets.UTF_8));
            if (isMail()) {
                mail(notice, tls);
            } else {
                post(notice, tls);
            }
        } catch (GeneralSecurityException | MessagingException e) {
            throw new IOException(e);
        }
    }

    private void mail(Notice notice, SSLContext tls) throws MessagingException {
        URI url = url(settings);
        boolean isImplicit = url.getScheme().equals("smtps");
        boolean usesStartTls = !isImplicit && !Boolean.TRUE.equals(settings.noTls());
        Properties options = new Properties();
        Stream.of("connectiontimeout", "timeout", "writetimeout")
                .forEach(name ->
                        options.put("mail.smtp." + name, Long.toString(TIMEOUT.toMillis())));
        options.putAll(
                Map.of(
                        "mail.smtp.host",
                        url.getHost(),
                        "mail.smtp.port",
                        Integer.toString(
                                url.getPort() >= 0 ? url.getPort() : isImplicit ? 465 : 587),
                        "mail.smtp.ssl.enable",
                        Boolean.toString(isImplicit),
                        "mail.smtp.starttls.enable",
                        Boolean.toString(usesStartTls),
                        "mail.smtp.starttls.required",
                        Boolean.toString(usesStartTls),
                        "mail.smtp.ssl.socketFactory",
                        tls.getSocketFactory(),
                        "mail.smtp.socketFactory.fallback",
                        "false",
                        "mail.smtp.ssl.checkserveridentity",
                        "true",
                        "mail.from",
                        String.valueOf(settings.from())));
        var message = new MimeMessage(Session.getInstance(options));
        message.setFrom(address(settings.from()));
        for (String to : Objects.requireNonNull(settings.to())) {
            message.addRecipient(Message.RecipientType.TO, address(to));
        }
        message.setSubject(notice.subject(), "UTF-8");
        message.setHeader("Auto-Submitted", "auto-generated");
        message.setText(notice.text(), "UTF-8");
        Transport.send(message, settings.user(), settings.passwordSecret());
    }

    private void post(Notice notice, SSLContext tls) throws IOException, InterruptedException {
        // Slack reads these three characters as markup, such as a mention of everybody.
        Object body =
                isSlack()
                        ? Map.of(
                                "text",
                                (notice.subject() + "\n" + notice.text())
                                        .replace("&", "&amp;")
                                        .replace("<", "&lt;")
                                        .replace(">", "&gt;"))
                        : Map.of(
                                "cluster",
                                notice.cluster(),
                                "summary",
                                notice.subject(),
                                "raised",
                                notice.raised(),
                                "resolved",
                                notice.resolved().stream()
                                        .map(event ->
                                                Map.of(
                                                        "code",
                                                        event.code(),
                                                        "subject",
                                                        event.subject(),
                                                        "message",
                                                        event.message()))
                                        .toList());
        try (var client = new ApiClient(tls, TIMEOUT)) {
            Response response =
                    client.send(
                            url(settings),
                            new Request("POST", "", body, TIMEOUT),
                            TIMEOUT,
                            RESPONSE_BYTES_MAX);
            if (!response.isSuccess()) {
                throw new IOException("the webhook answered HTTP " + response.status());
            }
        }
    }

    /** The innermost reason of a failure. */
    static String reason(IOException e) {
        Throwable cause = e;
        while (cause.getCause() != null && cause.getCause().getMessage() != null) {
            cause = cause.getCause();
        }
        return ChangeRequest.printable(
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName())
                        .strip(),
                Limits.EVENT_TEXT_MAX);
    }
}
