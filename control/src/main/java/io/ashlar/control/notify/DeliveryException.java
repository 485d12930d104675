package io.ashlar.control.notify;

import io.ashlar.common.Reason;
import jakarta.mail.AuthenticationFailedException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** A message was not delivered. The text is for the operator, and has no secret. */
final class DeliveryException extends Exception {
    /** Whether the server or its connection failed, as opposed to a refusal. */
    final boolean lacksAnswer;

    DeliveryException(String problem) {
        this(problem, false);
    }

    private DeliveryException(String problem, boolean lacksAnswer) {
        super(problem);
        this.lacksAnswer = lacksAnswer;
    }

    /**
     * @param server names what was being connected to
     */
    static DeliveryException of(String server, Exception failure) {
        List<Throwable> causes =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(8)
                        .toList();
        String problem =
                causes.reversed().stream()
                        .flatMap(cause -> describe(server, cause).stream())
                        .findFirst()
                        .orElseGet(() ->
                                "the exchange with "
                                        + server
                                        + " has failed: "
                                        + Reason.of(
                                                causes.getLast() instanceof Exception last
                                                                && last.getMessage() != null
                                                        ? last
                                                        : failure));
        return new DeliveryException(problem, true);
    }

    private static Optional<String> describe(String server, Throwable cause) {
        String text = String.valueOf(cause.getMessage()).strip();
        String certificate = "the certificate of " + server;
        return Optional.ofNullable(
                switch (cause) {
                    case UnknownHostException _ -> "the name of " + server + " is not found in DNS";
                    case ConnectException _ when text.contains("refused") ->
                            server + " refuses the connection";
                    case NoRouteToHostException _ -> "there is no route to " + server;
                    case SocketTimeoutException _ when text.startsWith("Connect") ->
                            server
                                    + " did not accept a connection in time; a firewall may block it";
                    case SocketTimeoutException _ -> server + " does not answer in time";
                    case SocketException _
                            when text.matches(".*(reset|end of file|Broken pipe).*") ->
                            server + " has closed the connection";
                    case CertificateExpiredException _ -> certificate + " has expired";
                    case CertificateNotYetValidException _ ->
                            certificate + " is not valid yet; check the clocks";
                    case CertificateException _
                            when text.matches("No (subject alternative|name matching).*") ->
                            certificate + " is for another name";
                    case CertificateException _ -> certificate + " is not from a trusted CA";
                    case SSLException _
                            when text.matches(
                                    ".*(unrecognized SSL|Unrecognized record|plaintext).*") ->
                            server
                                    + " does not speak TLS from the start; check the scheme and the port";
                    case SSLException _ -> "TLS with " + server + " has failed: " + text;
                    case AuthenticationFailedException _ -> server + " refuses the login: " + text;
                    case Exception _ when text.startsWith("STARTTLS is required") ->
                            server + " does not offer STARTTLS; give --no-tls if that is intended";
                    case Exception _ when text.startsWith("Unable to tunnel") ->
                            server + " refuses to connect: " + text.replaceFirst(".*returns ", "");
                    case Exception _ when text.contains("[EOF]") ->
                            server + " has closed the connection";
                    default -> null;
                });
    }
}
