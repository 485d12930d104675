package io.ashlar.http.nbd;

import io.ashlar.api.Schemas;
import io.ashlar.common.PrintableText;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import java.nio.charset.StandardCharsets;

/** A refused option or request. The client gets the message, and may continue. */
final class NbdException extends Exception {
    /** Each has a reply type for options, and an error number for requests. */
    enum Kind {
        UNSUPPORTED(1, 22),
        FORBIDDEN(2, 1),
        INVALID(3, 22),
        TLS_REQUIRED(5, 1),
        NOT_FOUND(6, 5),
        FAILED(6, 5);

        final int optionReply;
        final int errorNumber;

        Kind(int optionError, int errorNumber) {
            this.optionReply = 1 << 31 | optionError;
            this.errorNumber = errorNumber;
        }
    }

    private static final int MESSAGE_CHARACTERS_MAX = 500;

    final Kind kind;

    NbdException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    /** Converts an error response of the API. */
    static NbdException of(ApiResponse response) {
        Schemas.Failure failure = Json.MAPPER.readValue(response.body(), Schemas.Failure.class);
        Kind kind =
                switch (response.status()) {
                    case 400 -> Kind.INVALID;
                    case 401, 403 -> Kind.FORBIDDEN;
                    case 404 -> Kind.NOT_FOUND;
                    default -> Kind.FAILED;
                };
        return new NbdException(kind, failure.message() + "; " + failure.remedy());
    }

    /** The message for the wire, which may contain names that the client has sent. */
    byte[] text() {
        String message = PrintableText.escape(String.valueOf(getMessage()));
        return message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS_MAX))
                .getBytes(StandardCharsets.UTF_8);
    }
}
