package io.ashlar.systemtests.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/** A connection whose PDUs the test numbers and orders itself. It has data digests. */
final class RawConnection implements AutoCloseable {
    static final int BLOCK_BYTES = 512;

    private static final int FINAL = 0x80;
    private static final int WRITE = 0x20;
    private static final int ORDERED = 2;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final LoginPhase login;
    private int expStatSn;

    /**
     * @param leading the session's first connection; null for a new session
     * @param cmdSn of the session's next command
     */
    RawConnection(SessionOptions options, RawConnection leading, int cmdSn) throws IOException {
        socket.connect(options.portal(), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        login = new LoginPhase(options, in, socket.getOutputStream(), cmdSn);
        Map<String, String> offers = new LinkedHashMap<>();
        if (leading == null) {
            offers.putAll(Negotiated.offers(options, false));
            offers.put("MaxConnections", "2");
        } else {
            login.join(leading.login);
        }
        offers.put("DataDigest", "CRC32C");
        assertThat(login.negotiate(false, offers)).containsEntry("DataDigest", "CRC32C");
        expStatSn = login.expStatSn();
    }

    /** Sends an ORDERED command, with the start of its data. Its CmdSN is also its task tag. */
    void send(ScsiCommand command, int cmdSn, int immediateBytes) throws IOException {
        byte[] data = command.dataOut();
        Pdu pdu =
                Pdu.of(Opcode.SCSI_COMMAND, false, data, 0, immediateBytes)
                        .set8(1, FINAL | ORDERED | (command.isWrite() ? WRITE : 0))
                        .setLun(command.lun())
                        .set32(16, cmdSn)
                        .set32(20, data.length)
                        .set32(24, cmdSn)
                        .setBytes(32, command.cdb());
        send(pdu, data, 0, immediateBytes);
    }

    /** Sends what an R2T asks for. */
    void transfer(Pdu r2t, byte[] data) throws IOException {
        int offset = r2t.int32(40);
        int bytes = r2t.int32(44);
        Pdu pdu =
                Pdu.of(Opcode.DATA_OUT, false, data, offset, bytes)
                        .set8(1, FINAL)
                        .copyLun(r2t)
                        .set32(16, r2t.initiatorTaskTag())
                        .set32(20, r2t.targetTransferTag())
                        .set32(40, offset);
        send(pdu, data, offset, bytes);
    }

    private void send(Pdu pdu, byte[] data, int offset, int bytes) throws IOException {
        var out = new ByteArrayOutputStream();
        pdu.set32(28, expStatSn).write(out);
        if (bytes > 0) {
            var digest = new CRC32C();
            digest.update(data, offset, bytes);
            out.write(
                    ByteBuffer.allocate(Integer.BYTES)
                            .putInt(Integer.reverseBytes((int) digest.getValue()))
                            .array());
        }
        out.writeTo(socket.getOutputStream());
    }

    /** The next PDU that is not a ping. */
    Pdu receive() throws IOException {
        while (true) {
            Pdu pdu = Pdu.read(in);
            in.skipNBytes(pdu.dataBytes() > 0 ? Integer.BYTES : 0);
            if (pdu.opcode() != Opcode.NOP_IN) {
                return pdu;
            }
        }
    }

    /** Returns the status of a command, which must be the next to end on this connection. */
    int status(int cmdSn) throws IOException {
        Pdu response = receive();
        assertThat(response.opcode()).isEqualTo(Opcode.SCSI_RESPONSE);
        assertThat(response.initiatorTaskTag()).isEqualTo(cmdSn);
        assertThat(response.int32(24)).as("StatSN").isEqualTo(expStatSn++);
        return response.int8(3);
    }

    /** Repeats a command while it meets a unit attention or BUSY, and returns the next CmdSN. */
    int execute(ScsiCommand command, int cmdSn) throws IOException, InterruptedException {
        for (int next = cmdSn; next < cmdSn + 100; next++) {
            send(command, next, command.dataOut().length);
            if (status(next) == ScsiResult.GOOD) {
                return next + 1;
            }
            Thread.sleep(100);
        }
        throw new AssertionError(command + " keeps failing");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
