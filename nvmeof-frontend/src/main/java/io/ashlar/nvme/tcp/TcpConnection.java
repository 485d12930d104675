package io.ashlar.nvme.tcp;

import io.ashlar.common.Shard;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.auth.TlsPsk;
import io.ashlar.nvme.command.CompletionEntry;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.nvme.controller.ControllerLimits;
import io.ashlar.nvme.controller.QueueConnection;
import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.controller.Transport;
import io.ashlar.nvme.pdu.C2hDataPdu;
import io.ashlar.nvme.pdu.C2hTermReqPdu;
import io.ashlar.nvme.pdu.CapsuleCmdPdu;
import io.ashlar.nvme.pdu.CapsuleRespPdu;
import io.ashlar.nvme.pdu.FatalError;
import io.ashlar.nvme.pdu.H2cDataPdu;
import io.ashlar.nvme.pdu.H2cTermReqPdu;
import io.ashlar.nvme.pdu.HostPdu;
import io.ashlar.nvme.pdu.IcReqPdu;
import io.ashlar.nvme.pdu.IcRespPdu;
import io.ashlar.nvme.pdu.PduDecoder;
import io.ashlar.nvme.pdu.R2tPdu;
import io.ashlar.volume.memory.HostOutput;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One NVMe/TCP connection, TCP transport section 3: translates between PDUs and its {@link
 * QueueConnection}. Owned by the shard that accepted it; does no I/O.
 */
public final class TcpConnection implements PduDecoder.Receiver, Transport {
    /** A command's data, all of which one R2T has requested; section 3.3. */
    private static final class Transfer {
        final int tag;
        final byte[] buffer;
        final @Nullable ArrivalSums sums;
        final Transport.Fetched done;
        int arrived;
        boolean isIntact = true;

        Transfer(int tag, byte[] buffer, @Nullable ArrivalSums sums, Transport.Fetched done) {
            this.tag = tag;
            this.buffer = buffer;
            this.sums = sums;
            this.done = done;
        }
    }

    private final ControllerLimits limits;
    private final Effects effects;
    private final QueueConnection queue;
    private final PduDecoder decoder;

    /** By command id. */
    private final IntObjectHashMap<Transfer> transfers = new IntObjectHashMap<>();

    private int transferTag;
    private boolean isInitialized;
    private boolean hasDataDigest;
    private boolean hasTls;
    private boolean isClosed;

    /** For commands that begin in the bytes being decoded, if those are plaintext of TLS. */
    private long plaintextStamp;

    private long stamp;

    /**
     * @param peer the host's address, for the log
     * @param isForDiscovery whether nothing else is served where it was accepted
     */
    public TcpConnection(
            TargetContext target,
            String peer,
            boolean isForDiscovery,
            Shard shard,
            Effects effects) {
        this.limits = target.limits();
        this.effects = effects;
        this.queue = new QueueConnection(target, peer, isForDiscovery, shard, this);
        this.decoder = new PduDecoder(this, limits.capsuleBytesMax(), limits.transferBytesMax());
    }

    /** Takes the socket's events other than input. */
    public QueueConnection queue() {
        return queue;
    }

    // ---- from the host

    /**
     * Handles bytes read from the socket; the caller releases the buffer.
     *
     * @param queueEmpty whether the read emptied the socket's receive queue
     */
    public void onRead(ByteBuf in, boolean queueEmpty) {
        // report the read before stamping the commands in it
        queue.onReceived(in.readableBytes(), queueEmpty);
        decoder.decode(in);
    }

    /**
     * Handles decrypted bytes. The caller reports the socket's reads, and releases the buffer.
     *
     * @param readStamp of the read in which the first of its records began
     */
    public void onPlaintext(ByteBuf in, TlsPsk sessionKey, long readStamp) {
        hasTls = true;
        queue.onSecured(sessionKey);
        plaintextStamp = readStamp;
        decoder.decode(in);
    }

    @Override
    public void onFirstByte() {
        stamp = hasTls ? plaintextStamp : queue.stampOfLastRead();
    }

    @Override
    public void onHeader(HostPdu pdu, DataArea area) {
        switch (pdu) {
            case IcReqPdu _ -> {
                if (isInitialized) {
                    terminate(FatalError.SEQUENCE_ERROR, 0, "initialized a second time");
                }
            }
            case CapsuleCmdPdu(var entry) -> {
                String violation =
                        isInitialized
                                ? queue.onHeader(entry, stamp, area)
                                : "command before Connect";
                if (violation != null) {
                    terminate(FatalError.SEQUENCE_ERROR, 0, violation);
                }
            }
            case H2cDataPdu data -> onDataHeader(data, area);
            case H2cTermReqPdu _ -> area.skip();
        }
    }

    private void onDataHeader(H2cDataPdu pdu, DataArea area) {
        Transfer transfer = transfers.get(pdu.commandId());
        if (transfer == null
                || pdu.transferTag() != transfer.tag
                || pdu.length() != area.length()) {
            terminate(FatalError.INVALID_HEADER_FIELD, 0, "unsolicited data");
        } else if (pdu.offset() != transfer.arrived
                || area.length() > transfer.buffer.length - transfer.arrived) {
            terminate(FatalError.DATA_OUT_OF_RANGE, 0, "unsolicited data");
        } else if (transfer.isIntact) {
            area.use(transfer.buffer, transfer.arrived, transfer.sums);
        } else {
            area.skip();
        }
    }

    @Override
    public void onPdu(HostPdu pdu, DataArea area, boolean dataIntact) {
        switch (pdu) {
            case IcReqPdu request -> onInitialize(request);
            case CapsuleCmdPdu(var entry) -> queue.onCapsule(entry, area, dataIntact);
            case H2cDataPdu data -> onData(data.commandId(), area.length(), dataIntact);
            case H2cTermReqPdu(int status, long information) ->
                    queue.drop("host reports fatal error " + status + " at " + information);
        }
    }

    private void onInitialize(IcReqPdu request) {
        if (request.version() != 0) {
            terminate(
                    FatalError.UNSUPPORTED_PARAMETER,
                    IcReqPdu.PFV,
                    "PDU format version " + request.version());
            return;
        }
        if (request.hostAlignment() > IcReqPdu.HOST_ALIGNMENT_MAX) {
            terminate(
                    FatalError.INVALID_HEADER_FIELD,
                    IcReqPdu.HPDA,
                    "data alignment " + request.hostAlignment());
            return;
        }
        isInitialized = true;
        queue.onInitialized();
        hasDataDigest = request.dataDigest();
        effects.send(
                new IcRespPdu(
                        request.headerDigest(), request.dataDigest(), limits.transferBytesMax()),
                Payload.EMPTY);
        effects.configure(request.headerDigest(), request.dataDigest(), request.hostAlignment());
        decoder.configure(request.headerDigest(), request.dataDigest());
    }

    private void onData(int commandId, int bytes, boolean isIntact) {
        Transfer transfer = Objects.requireNonNull(transfers.get(commandId));
        transfer.arrived += bytes;
        transfer.isIntact &= isIntact;
        if (transfer.arrived >= transfer.buffer.length) {
            transfers.remove(commandId);
            transfer.done.onFetched(transfer.isIntact);
        }
    }

    @Override
    public void onBroken(FatalError status, int information, String reason) {
        terminate(status, information, reason);
    }

    /** Section 3.5: sends a termination request with the error, and closes the connection. */
    private void terminate(FatalError status, int information, String reason) {
        if (!isClosed) {
            effects.send(new C2hTermReqPdu(status, information), Payload.of(decoder.headerBytes()));
            queue.drop(reason);
        }
    }

    // ---- from the queue

    @Override
    public boolean hasDataDigest() {
        return hasDataDigest;
    }

    @Override
    public void fetch(
            SubmissionEntry entry,
            byte[] buffer,
            @Nullable ArrivalSums sums,
            Transport.Fetched done) {
        transferTag = (transferTag + 1) & 0xFFFF;
        transfers.put(entry.commandId(), new Transfer(transferTag, buffer, sums, done));
        effects.send(new R2tPdu(entry.commandId(), transferTag, 0, buffer.length), Payload.EMPTY);
    }

    @Override
    public void complete(SubmissionEntry entry, Payload data, CompletionEntry completion) {
        // Without flow control, a flag in the data PDU replaces the completion.
        boolean isImplied = data.length() > 0 && completion.head() == CompletionEntry.NO_HEAD;
        if (data.length() > 0) {
            effects.send(new C2hDataPdu(entry.commandId(), data.length(), isImplied), data);
        }
        if (!isImplied) {
            effects.send(new CapsuleRespPdu(completion), Payload.EMPTY);
        }
    }

    @Override
    public HostOutput output() {
        return effects;
    }

    @Override
    public void pauseReading(boolean isPaused) {
        effects.pauseReading(isPaused);
    }

    @Override
    public void readNow() {
        effects.readNow();
    }

    @Override
    public void close() {
        isClosed = true;
        decoder.stop();
        transfers.clear();
        effects.close();
    }
}
