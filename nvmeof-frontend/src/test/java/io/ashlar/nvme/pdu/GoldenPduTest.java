package io.ashlar.nvme.pdu;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.CompletionEntry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

/** PDUs byte for byte, as the tables of the TCP transport specification lay them out. */
class GoldenPduTest {
    private final PduEncoder encoder = new PduEncoder();

    private String encoded(ControllerPdu pdu, Payload data) {
        ByteBuf out = Unpooled.buffer();
        encoder.encode(pdu, data, out);
        return ByteBufUtil.hexDump(out);
    }

    private static Payload text(String text) {
        return Payload.of(text.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    }

    /** Section 3.6.2.3: no alignment, both digests, 128 KiB; never a digest of its own. */
    @Test
    void initializeConnectionResponse() {
        encoder.configure(true, true, 0);
        assertThat(encoded(new IcRespPdu(true, true, 0x2_0000), Payload.EMPTY))
                .isEqualTo("0100800080000000" + "0000000300000200" + "00".repeat(112));
    }

    /** Section 3.6.2.7, with the completion of base specification section 3.3.3.2. */
    @Test
    void responseCapsule() {
        CompletionEntry entry = new CompletionEntry(0x11, 5, 0x1234, 0x4002);
        assertThat(encoded(new CapsuleRespPdu(entry), Payload.EMPTY))
                .isEqualTo("0500180018000000" + "1100000000000000" + "0500000034120480");
    }

    /** Section 3.6.2.10. */
    @Test
    void readyToTransfer() {
        assertThat(encoded(new R2tPdu(0x1234, 0x0007, 0x100, 0x2000), Payload.EMPTY))
                .isEqualTo("0900180018000000" + "3412070000010000" + "0020000000000000");
    }

    /** Section 3.6.2.9: data at a multiple of 16 bytes; CRC-32C of "123456789" is E3069283h. */
    @Test
    void dataWithDigest() {
        encoder.configure(false, true, 3);
        assertThat(encoded(new C2hDataPdu(1, 9, true), text("123456789")))
                .isEqualTo(
                        "070e18202d000000"
                                + "0100000000000000"
                                + "0900000000000000"
                                + "0000000000000000"
                                + "313233343536373839"
                                + "839206e3");
    }
}
