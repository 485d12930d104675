package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.HealthLog;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;

/** What a controller has read and written, for its health log. Owned by its shard. */
final class IoCounters {
    private long bytesRead;
    private long bytesWritten;
    private long reads;
    private long writes;
    private long mediaErrors;

    void count(IoRequest request, IoResult result) {
        if (result instanceof IoResult.Failed(var error)) {
            mediaErrors += error == IoError.UNRECOVERED_READ ? 1 : 0;
        } else if (request instanceof IoRequest.Read read) {
            reads++;
            bytesRead += read.length();
        } else if (request instanceof IoRequest.Write write) {
            writes++;
            bytesWritten += write.data().length();
        }
    }

    HealthLog log(boolean hasTemperatureWarning) {
        return new HealthLog(
                bytesRead, bytesWritten, reads, writes, mediaErrors, hasTemperatureWarning);
    }
}
