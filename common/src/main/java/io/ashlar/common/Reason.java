package io.ashlar.common;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;

/** Describes an I/O or network error in a message for the user. */
public final class Reason {
    private Reason() {}

    /** The description contains no Java class names. */
    public static String of(Exception e) {
        String message = e.getMessage();
        return switch (e) {
            case NoSuchFileException _ -> "there is no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException known when known.getReason() != null -> known.getReason();
            case ConnectException _ -> "connection refused";
            case IOException _ when message != null -> message;
            // For example ClosedChannelException, which has no message.
            default ->
                    e.getClass()
                            .getSimpleName()
                            .replaceFirst("Exception$", "")
                            .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                            .toLowerCase(Locale.ROOT);
        };
    }
}
