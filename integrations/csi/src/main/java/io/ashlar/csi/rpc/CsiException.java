package io.ashlar.csi.rpc;

import io.ashlar.common.PrintableText;
import io.grpc.Status.Code;
import java.io.IOException;
import java.util.Locale;

/** Ends a call with a status code of the specification. Kubernetes shows the message to users. */
public final class CsiException extends RuntimeException {
    private final Code code;

    /**
     * @param format of the message, in the form "problem; remedy"
     */
    public CsiException(Code code, String format, Object... arguments) {
        super(String.format(Locale.ROOT, format, arguments));
        this.code = code;
    }

    public static CsiException invalid(String format, Object... arguments) {
        return new CsiException(Code.INVALID_ARGUMENT, format, arguments);
    }

    public static CsiException failedPrecondition(String format, Object... arguments) {
        return new CsiException(Code.FAILED_PRECONDITION, format, arguments);
    }

    /** Returns the value of a request's field, which must not be empty. */
    public static String required(String field, String value) {
        if (value.isEmpty()) {
            throw invalid("%s is missing", field);
        }
        return value;
    }

    /** One line for users. It names the class if the message may be just a path, or absent. */
    public static String describe(Throwable error) {
        boolean isComplete = error instanceof CsiException || error.getClass() == IOException.class;
        return PrintableText.escape(
                isComplete ? String.valueOf(error.getMessage()) : error.toString());
    }

    public Code code() {
        return code;
    }
}
