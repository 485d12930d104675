package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.Status;
import io.ashlar.volume.IoError;

/**
 * The one place where {@link IoError} becomes a status. Changes together with {@code
 * ErrorMappingTest}.
 *
 * <p>Retryable errors are reported as path errors: Linux retries those for as long as a path
 * exists, but others only five times before failing the I/O.
 */
final class ErrorMapping {
    private ErrorMapping() {}

    static int status(IoError error) {
        return switch (error) {
            case OUT_OF_RANGE -> Status.LBA_OUT_OF_RANGE;
            case NO_SUCH_VOLUME -> Status.INVALID_NAMESPACE;
            case UNRECOVERED_READ -> Status.UNRECOVERED_READ_ERROR;
            case WRITE_FAULT -> Status.WRITE_FAULT;
            case OUT_OF_SPACE -> Status.CAPACITY_EXCEEDED;
            case READ_ONLY -> Status.NAMESPACE_WRITE_PROTECTED;
            case RESERVATION_CONFLICT -> Status.RESERVATION_CONFLICT;
            case INVALID_RELEASE,
                    INVALID_RESERVATION,
                    NOT_RESERVED,
                    TOO_MANY_REGISTRATIONS,
                    TOO_MANY_COPY_POINTS,
                    COPY_POINT_EXPIRED ->
                    Status.INVALID_FIELD;
            case FENCED, OVERLOADED -> Status.INTERNAL_PATH_ERROR;
            case UNREACHABLE -> Status.ANA_INACCESSIBLE;
            case ABORTED -> Status.ABORT_REQUESTED;
            case INTERNAL -> Status.INTERNAL_ERROR;
        };
    }
}
