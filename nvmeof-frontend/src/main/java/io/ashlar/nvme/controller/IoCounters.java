package io.ashlar.nvme.controller;

import io.ashlar.nvme.command.HealthLog;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.concurrent.atomic.LongAdder;

/** What a controller has read and written, for its health log. Thread-safe. */
final class IoCounters {
    private final LongAdder bytesRead = new LongAdder();
    private final LongAdder bytesWritten = new LongAdder();
    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder mediaErrors = new LongAdder();

    void count(IoRequest request, IoResult result) {
        if (result instanceof IoResult.Failed(var error)) {
            mediaErrors.add(error == IoError.UNRECOVERED_READ ? 1 : 0);
        } else if (request instanceof IoRequest.Read read) {
            reads.increment();
            bytesRead.add(read.length());
        } else if (request instanceof IoRequest.Write write) {
            writes.increment();
            bytesWritten.add(write.data().length());
        }
    }

    HealthLog log(boolean hasTemperatureWarning) {
        return new HealthLog(
                bytesRead.sum(),
                bytesWritten.sum(),
                reads.sum(),
                writes.sum(),
                mediaErrors.sum(),
                hasTemperatureWarning);
    }
}
