package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.WithLab;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Exclusive, read-only and snapshot mappings, and a fence, as Linux sees them through two nodes.
 */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
final class MappingModesIT {
    private static final String WRITER = "iqn.2001-04.org.example:writer";
    private static final String READER = "iqn.2001-04.org.example:reader";

    /** Exit codes of sg3-utils. */
    private static final int GOOD = 0;

    private static final int ILLEGAL_REQUEST = 5;
    private static final int DATA_PROTECT = 7;

    private static KernelLab lab;
    private static Initiators initiators;

    @BeforeAll
    static void start(KernelLab shared) {
        lab = shared;
        initiators = new Initiators(lab);
    }

    @AfterAll
    static void stop() throws Exception {
        initiators.logout();
        lab.cluster().ashlar(1, "volume", "unmap", "modes@before", READER, "--yes");
        lab.cluster().deleteVolumes();
    }

    @Test
    void hostsHaveOnlyTheAccessThatTheirMappingsGive() throws Exception {
        NodeApi api = lab.cluster().api(1);
        api.change("POST", "/v1/volumes", "{\"name\": \"modes\", \"size\": \"16MiB\"}");
        for (String host : List.of(WRITER, READER)) {
            api.change("POST", "/v1/hosts", "{\"name\": \"" + host + "\"}");
        }
        ashlar("volume", "map", "modes", WRITER, "--exclusive", "--lun", "0");
        assertThat(lab.cluster().ashlar(2, "volume", "map", "modes", READER).errors())
                .contains("mapped exclusively");
        initiators.login("w", WRITER, 1);
        expect(
                GOOD,
                "head -c 512 /dev/urandom > /tmp/old",
                "head -c 512 /dev/urandom > /tmp/new",
                write("old", "w-0"));

        api.change("POST", "/v1/snapshots", "{\"volumes\": [\"modes\"], \"name\": \"before\"}");
        api.change("DELETE", "/v1/hosts/" + WRITER + "/volumes/modes", "");
        api.change("PUT", "/v1/hosts/" + WRITER + "/volumes/modes", "{\"lun\": 0}");
        ashlar("volume", "map", "modes", READER, "--read-only", "--lun", "0");
        ashlar("volume", "map", "modes@before", READER, "--lun", "1");
        lab.cluster().api(2).volume("modes"); // waits for that node's view
        initiators.login("r", READER, 2);
        expect(GOOD, write("new", "w-0"));
        for (String unit : List.of("r-0", "r-1")) {
            expect(GOOD, "sg_turs /dev/" + unit, "sg_modes -p 0xa /dev/" + unit + " | grep WP=1");
            expect(
                    DATA_PROTECT,
                    write("old", unit),
                    "sg_unmap --force --lba=0 --num=8 /dev/" + unit,
                    "sg_write_same --16 --unmap --lba=0 --num=8 /dev/" + unit,
                    "sg_compare_and_write --in=/dev/zero --lba=8 --num=1 --xferlen=1024 /dev/"
                            + unit);
        }
        expect(GOOD, read("r-0"), "cmp /tmp/read /tmp/new", read("r-1"), "cmp /tmp/read /tmp/old");

        ashlar("host", "fence", WRITER, "--yes");
        expect(ILLEGAL_REQUEST, write("old", "w-0"), read("w-0"));
        expect(GOOD, read("r-0"), "cmp /tmp/read /tmp/new");
        ashlar("host", "unfence", WRITER);
        expect(GOOD, write("old", "w-0"), read("r-0"), "cmp /tmp/read /tmp/old");
    }

    private static String write(String file, String unit) {
        return "sg_raw -s 512 -i /tmp/%s /dev/%s 2a 00 00 00 00 00 00 00 01 00"
                .formatted(file, unit);
    }

    private static String read(String unit) {
        return "sg_raw -r 512 -o /tmp/read /dev/%s 28 00 00 00 00 00 00 00 01 00".formatted(unit);
    }

    private static void expect(int exitCode, String... commands) throws Exception {
        assertThat(initiators.runPastAttentions(List.of(commands)))
                .allSatisfy(result ->
                        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode));
    }

    private static void ashlar(String... arguments) throws Exception {
        lab.cluster().ashlar(1, arguments).orThrow();
    }
}
