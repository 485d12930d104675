package io.ashlar.csi.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.model.Access;
import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.grpc.Status.Code;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sizes are rounded within their range, and a wrong class is refused with the remedy. */
final class RequestValidationTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, 4096, 1073741824",
        "1000000000, 0, 4096, 1000001536",
        "0, 10000, 4096, 8192",
        "1, 0, 16384, 16384"
    })
    void choosesASize(long required, long limit, long bytesMin, long expected) {
        assertThat(range(required, limit).orDefault().choose(bytesMin)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "5000, 6000, OUT_OF_RANGE",
        "9223372036854775807, 0, OUT_OF_RANGE",
        "-1, 0, INVALID_ARGUMENT",
        "8192, 4096, INVALID_ARGUMENT"
    })
    void refusesImpossibleSizes(long required, long limit, Code code) {
        assertThatThrownBy(() -> range(required, limit).choose(4096))
                .extracting("code")
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "encrypt, true, encrypted",
        "encrypted, yes, true or false",
        "protocol, nvme, nvme-tcp",
        "pool, a/b, pool list",
        "iops, many, use 10 to",
        "bandwidth, 100MB, 1MiB",
        "burstSeconds, 3601, 3600"
    })
    void refusesWrongParameters(String key, String value, String remedy) {
        assertThatThrownBy(() -> ClassParameters.parse(Map.of(key, value)))
                .hasMessageContaining(remedy)
                .extracting("code")
                .isEqualTo(Code.INVALID_ARGUMENT);
    }

    @ParameterizedTest
    @CsvSource({
        "MULTI_NODE_MULTI_WRITER, ext4, Block",
        "MULTI_NODE_SINGLE_WRITER, xfs, not supported",
        "SINGLE_NODE_WRITER, btrfs, ext4 or xfs"
    })
    void refusesUnsafeCapabilities(Mode mode, String type, String remedy) {
        var capability =
                VolumeCapability.newBuilder()
                        .setMount(VolumeCapability.MountVolume.newBuilder().setFsType(type))
                        .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode));
        assertThatThrownBy(() -> Access.of(capability.build())).hasMessageContaining(remedy);
    }

    /**
     * Kubernetes refuses to restore a snapshot to a claim that is smaller than its reported size.
     */
    @Test
    void aSnapshotsSizeIsNotAboveTheRequestOfItsVolume() {
        for (long unit : new long[] {1000, 1 << 10, 1_000_000, 1 << 20, 1_000_000_000, 1 << 30}) {
            for (long request = unit; request < 1000 * unit; request += unit) {
                long bytes = range(request, 0).choose(1);
                long reported = SizeRange.requestFor(bytes);
                assertThat(range(reported, 0).choose(1)).isEqualTo(bytes);
                if (unit >= 1_000_000) {
                    assertThat(reported).isLessThanOrEqualTo(request);
                }
            }
        }
        assertThat(SizeRange.requestFor(1L << 30)).isEqualTo(1L << 30);
    }

    private static SizeRange range(long required, long limit) {
        return SizeRange.of(
                CapacityRange.newBuilder().setRequiredBytes(required).setLimitBytes(limit).build());
    }
}
