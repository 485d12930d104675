package io.ashlar.volume.wire;

import io.ashlar.volume.IoError;

/** The wire codes of {@link IoError}, which are independent of the enum's order. */
final class ErrorCodes {
    private ErrorCodes() {}

    static int of(IoError error) {
        return switch (error) {
            case OUT_OF_RANGE -> 1;
            case NO_SUCH_VOLUME -> 2;
            case UNRECOVERED_READ -> 3;
            case WRITE_FAULT -> 4;
            case OUT_OF_SPACE -> 6;
            case READ_ONLY -> 7;
            case RESERVATION_CONFLICT -> 8;
            case FENCED -> 9;
            case UNREACHABLE -> 10;
            case OVERLOADED -> 12;
            case ABORTED -> 13;
            case INTERNAL -> 14;
            case INVALID_RELEASE -> 15;
            case INVALID_RESERVATION -> 16;
            case TOO_MANY_REGISTRATIONS -> 17;
            case TOO_MANY_COPY_POINTS -> 18;
            case COPY_POINT_EXPIRED -> 19;
            case NOT_RESERVED -> 20;
        };
    }
}
