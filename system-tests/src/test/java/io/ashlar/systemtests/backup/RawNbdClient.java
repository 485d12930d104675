package io.ashlar.systemtests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/** An NBD client with TLS and simple replies, which also sends what real clients refuse to. */
final class RawNbdClient implements AutoCloseable {
    static final int ACK = 1;
    static final int READ = 0;
    static final int WRITE = 1;
    static final int OPT_GO = 7;
    private static final int OPT_STARTTLS = 5;

    private Socket socket;
    private DataInputStream in;
    private DataOutputStream out;

    /** The data of the last reply. */
    byte[] data;

    RawNbdClient(String address, int port) throws IOException {
        use(new Socket(address, port));
        in.skipNBytes(18);
        out.writeInt(3);
    }

    private void use(Socket next) throws IOException {
        socket = next;
        socket.setSoTimeout(120_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    RawNbdClient startTls(SSLContext tls) throws IOException {
        assertThat(option(OPT_STARTTLS, 0, new byte[0])).isEqualTo(ACK);
        use(
                tls.getSocketFactory()
                        .createSocket(
                                socket,
                                socket.getInetAddress().getHostAddress(),
                                socket.getPort(),
                                true));
        return this;
    }

    /** Returns {@link #ACK}, or the negated number of the error. */
    int go(String export) throws IOException {
        byte[] name = export.getBytes(StandardCharsets.UTF_8);
        byte[] body = ByteBuffer.allocate(6 + name.length).putInt(name.length).put(name).array();
        return option(OPT_GO, body.length, body);
    }

    int option(int option, int declaredLength, byte[] body) throws IOException {
        out.write(
                ByteBuffer.allocate(16 + body.length)
                        .putLong(0x49484156454f5054L)
                        .putInt(option)
                        .putInt(declaredLength)
                        .put(body)
                        .array());
        while (true) {
            in.skipNBytes(12);
            int type = in.readInt();
            data = in.readNBytes(in.readInt());
            if (type == ACK || type < 0) {
                return type < 0 ? -(type & 0xFF) : type;
            }
        }
    }

    /** Returns the error number. */
    int request(int command, long offset, int length) throws IOException {
        out.write(
                ByteBuffer.allocate(28 + (command == WRITE ? length : 0))
                        .putInt(0x25609513)
                        .putInt(command)
                        .putLong(1)
                        .putLong(offset)
                        .putInt(length)
                        .array());
        in.skipNBytes(4);
        int error = in.readInt();
        in.skipNBytes(8);
        data = in.readNBytes(error == 0 && command == READ ? length : 0);
        return error;
    }

    String message() {
        return new String(data, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
