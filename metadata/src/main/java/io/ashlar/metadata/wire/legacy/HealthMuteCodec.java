package io.ashlar.metadata.wire.legacy;

import io.ashlar.common.data.Wire;
import io.ashlar.metadata.health.HealthMute;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Mutes of health conditions, within commands and snapshots.
 *
 * <pre>
 * mute     code, text; subject, text; until, 8
 * mutes    count, 4; then each
 * </pre>
 */
public final class HealthMuteCodec {

    private HealthMuteCodec() {}

    public static void write(ByteBuf out, HealthMute mute) {
        Fields.writeText(out, mute.code());
        Fields.writeText(out, mute.subject());
        out.writeLong(mute.untilMillis());
    }

    public static HealthMute read(ByteBuf in) {
        return new HealthMute(Fields.readText(in), Fields.readText(in), Wire.readLong(in));
    }

    public static void writeAll(ByteBuf out, List<HealthMute> mutes) {
        Fields.writeAll(out, mutes, mute -> write(out, mute));
    }

    public static List<HealthMute> readAll(ByteBuf in) {
        return Fields.readAll(in, () -> read(in));
    }
}
