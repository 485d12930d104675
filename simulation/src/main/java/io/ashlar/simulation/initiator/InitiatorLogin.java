package io.ashlar.simulation.initiator;

import io.ashlar.iscsi.login.TextKeys;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.simulation.world.SimRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * An initiator's login requests, one per connection, and the parameters that the first negotiates.
 */
final class InitiatorLogin {
    /**
     * Every login of a host to a node uses the same ISID, and so reinstates the previous session.
     */
    private static final long ISID_BASE = 0x80_0000_0000L;

    static final int FIRST_CMD_SN = 0xFFFF_FFF0;
    private static final double SECOND_CONNECTION_CHANCE = 0.4;

    private final SequencedMap<String, String> offered = new LinkedHashMap<>();
    private final long isid;
    boolean immediateData;
    boolean initialR2t;
    int firstBurst;
    int segmentMax;
    int protocolLevel;

    /** How many connections the session may have. */
    int maxConnections;

    InitiatorLogin(String initiatorName, int port, String targetName, SimRandom random) {
        this.isid = ISID_BASE + port;
        offered.put("InitiatorName", initiatorName);
        offered.put("TargetName", targetName);
        offered.put("SessionType", "Normal");
        offered.put("ImmediateData", random.chance(0.5) ? "Yes" : "No");
        offered.put("InitialR2T", random.chance(0.5) ? "Yes" : "No");
        offered.put("MaxBurstLength", random.pick(List.of("8192", "65536")));
        offered.put("FirstBurstLength", random.pick(List.of("512", "4096", "8192")));
        offered.put("MaxRecvDataSegmentLength", random.pick(List.of("4096", "65536")));
        offered.put("MaxOutstandingR2T", random.pick(List.of("1", "4")));
        if (random.chance(0.8)) {
            offered.put("iSCSIProtocolLevel", random.pick(List.of("1", "2", "31")));
        }
        if (random.chance(SECOND_CONNECTION_CHANCE)) {
            offered.put("MaxConnections", "2");
        }
    }

    /**
     * @param tsih the session that gets one more connection, or 0 for a new one
     * @param cmdSn the session's next
     */
    LoginRequestPdu request(int tsih, int cid, int cmdSn) {
        return new LoginRequestPdu(
                true,
                false,
                LoginRequestPdu.OPERATIONAL,
                LoginRequestPdu.FULL_FEATURE,
                0,
                0,
                isid,
                tsih,
                1,
                cid,
                cmdSn,
                0);
    }

    byte[] text() {
        return TextKeys.format(offered);
    }

    /** Stores the negotiated parameters. */
    void onAnswer(byte[] text) {
        Map<String, String> agreed = TextKeys.parse(text, text.length);
        immediateData = agreed.getOrDefault("ImmediateData", "Yes").equals("Yes");
        initialR2t = agreed.getOrDefault("InitialR2T", "Yes").equals("Yes");
        firstBurst = Integer.parseInt(agreed.getOrDefault("FirstBurstLength", "65536"));
        protocolLevel = Integer.parseInt(agreed.getOrDefault("iSCSIProtocolLevel", "1"));
        maxConnections = Integer.parseInt(agreed.getOrDefault("MaxConnections", "1"));
        segmentMax = Integer.parseInt(agreed.getOrDefault("MaxRecvDataSegmentLength", "8192"));
    }
}
