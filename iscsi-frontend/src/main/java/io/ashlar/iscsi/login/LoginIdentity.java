package io.ashlar.iscsi.login;

import java.util.HexFormat;

/** The identity of a login. */
public record LoginIdentity(String initiatorName, long isid, int tsih, int cid, boolean discovery) {
    private static final int ISID_HEX_DIGITS = 12;

    /** The initiator port name, RFC 7143 section 3.4.1. */
    public String initiatorPort() {
        return initiatorName + ",i,0x" + HexFormat.of().toHexDigits(isid, ISID_HEX_DIGITS);
    }
}
