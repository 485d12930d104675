package io.ashlar.metadata.legacy.formats;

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
final class HealthMuteCodec {

    private HealthMuteCodec() {}

    static void write(ByteBuf out, HealthMute mute) {
        Fields.writeText(out, mute.code());
        Fields.writeText(out, mute.subject());
        out.writeLong(mute.untilMillis());
    }

    static HealthMute read(ByteBuf in) {
        return new HealthMute(Fields.readText(in), Fields.readText(in), Wire.readLong(in));
    }

    static void writeAll(ByteBuf out, List<HealthMute> mutes) {
        Fields.writeAll(out, mutes, mute -> write(out, mute));
    }

    static List<HealthMute> readAll(ByteBuf in) {
        return Fields.readAll(in, () -> read(in));
    }
}
