package io.ashlar.control.notify;

import jakarta.mail.Address;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.jspecify.annotations.Nullable;

/** Sends one e-mail. Calls block. */
record MailSender(Destination destination, SSLSocketFactory tls) {
    private static final int TEXT_MAX = 32_000;

    /**
     * @param secret the password or the access token
     * @param onSent called when the whole text has been written
     */
    Receipt send(Notice notice, List<String> recipients, @Nullable String secret, Runnable onSent)
            throws DeliveryException {
        Session session = Session.getInstance(options());
        String server = destination.url().getHost() + ":" + port();
        try {
            Transport transport = session.getTransport("smtp");
            try {
                transport.connect(destination.user(), secret);
                transport.sendMessage(
                        message(session, notice, onSent),
                        recipients.stream().map(Destination::address).toArray(Address[]::new));
                return Receipt.DELIVERED;
            } finally {
                close(transport);
            }
        } catch (SendFailedException e) {
            return refusal(server, recipients, e);
        } catch (MessagingException e) {
            throw DeliveryException.of(server, e);
        }
    }

    private boolean beginsWithTls() {
        return destination.url().getScheme().equals("smtps");
    }

    private int port() {
        int port = destination.url().getPort();
        return port >= 0 ? port : beginsWithTls() ? 465 : 587;
    }

    private Properties options() {
        String usesStartTls =
                Boolean.toString(
                        !beginsWithTls() && !Boolean.TRUE.equals(destination.settings().noTls()));
        Properties options = new Properties();
        options.put("mail.from", String.valueOf(destination.settings().from()));
        options.put("mail.smtp.host", destination.url().getHost());
        options.put("mail.smtp.port", Integer.toString(port()));
        options.put("mail.smtp.connectiontimeout", Integer.toString(Courier.CONNECT_MILLIS));
        options.put("mail.smtp.timeout", Integer.toString(Courier.ANSWER_MILLIS));
        options.put("mail.smtp.sendpartial", "true");
        options.put("mail.smtp.quitwait", "false");
        options.put("mail.smtp.ssl.enable", Boolean.toString(beginsWithTls()));
        options.put("mail.smtp.starttls.enable", usesStartTls);
        options.put("mail.smtp.starttls.required", usesStartTls);
        options.put("mail.smtp.ssl.socketFactory", tls);
        options.put("mail.smtp.socketFactory.fallback", "false");
        options.put("mail.smtp.ssl.checkserveridentity", "true");
        if (destination.usesOauth()) {
            options.put("mail.smtp.auth.mechanisms", "XOAUTH2");
        }
        return options;
    }

    private MimeMessage message(Session session, Notice notice, Runnable onSent)
            throws MessagingException {
        var message =
                new MimeMessage(session) {
                    @Override
                    public void writeTo(OutputStream out, String[] ignoredHeaders)
                            throws IOException, MessagingException {
                        super.writeTo(out, ignoredHeaders);
                        onSent.run();
                    }
                };
        message.setFrom(Destination.address(destination.settings().from()));
        for (String to : destination.recipients()) {
            message.addRecipient(Message.RecipientType.TO, Destination.address(to));
        }
        message.setSubject(notice.subject(), "UTF-8");
        message.setHeader("Auto-Submitted", "auto-generated");
        message.setText(notice.text(TEXT_MAX), "UTF-8");
        return message;
    }

    private static void close(Transport transport) {
        try {
            transport.close();
        } catch (MessagingException _) {
            // The result is known by now.
        }
    }

    private static Receipt refusal(
            String server, List<String> recipients, SendFailedException failure)
            throws DeliveryException {
        Address[] accepted = failure.getValidSentAddresses();
        boolean isDelivered = accepted != null && accepted.length > 0;
        if (!isDelivered && failure instanceof SMTPSendFailedException refused) {
            throw refused.getReturnCode() < 0
                    ? DeliveryException.of(server, failure)
                    : new DeliveryException(
                            server + " refuses the message: " + failure.getMessage());
        }
        List<SMTPAddressFailedException> refusals =
                Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .filter(SMTPAddressFailedException.class::isInstance)
                        .map(SMTPAddressFailedException.class::cast)
                        .toList();
        if (refusals.isEmpty()) {
            throw DeliveryException.of(server, failure);
        }
        String problem =
                refusals.stream()
                        .map(each ->
                                each.getAddress().getAddress()
                                        + " ("
                                        + String.valueOf(each.getMessage()).strip()
                                        + ")")
                        .collect(Collectors.joining(", ", server + " refuses ", ""));
        if (!isDelivered) {
            return Receipt.failed(problem);
        }
        List<String> deferred =
                recipients.stream()
                        .filter(to ->
                                refusals.stream()
                                        .anyMatch(each ->
                                                each.getReturnCode() / 100 == 4
                                                        && each.getAddress()
                                                                .equals(Destination.address(to))))
                        .toList();
        return new Receipt(
                Receipt.Status.DELIVERED,
                problem + "; the other recipients were accepted",
                deferred,
                deferred.size() < refusals.size());
    }
}
