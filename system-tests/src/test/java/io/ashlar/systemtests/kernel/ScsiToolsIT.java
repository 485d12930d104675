package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.GoldenFiles;
import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.WithLab;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** What sg3-utils make of a volume, command by command, compared with {@link GoldenFiles}. */
@ExtendWith(WithLab.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kernel")
@Tag("needs.root")
final class ScsiToolsIT {
    private static final Path GOLDEN =
            Path.of(System.getProperty("ashlar.home"))
                    .resolve("system-tests/src/test/resources/sg3-utils")
                    .normalize();
    private static final String HOST = "iqn.2001-04.org.example:tools";
    private static final String STRANGER = "iqn.2001-04.org.example:stranger";
    private static final int NODE = 1;

    /** 8 blocks of 512 bytes, twice; the second half of the last one differs. */
    private static final String DATA =
            "yes Ashlar | head -c 4096 > /tmp/data; cat /tmp/data /tmp/data | head -c 1024 > /tmp/same;"
                    + " { head -c 512 /tmp/data; yes other | head -c 512; } > /tmp/swap";

    /** The node of these sessions may be the last to hear that ALUA is explicit now. */
    private static final List<String> EXPLICIT =
            List.of(
                    "for i in {1..50}; do sg_inq /dev/a-0 | grep -o TPGS=3 && break; sleep 0.1; done",
                    "sg_turs /dev/a-0 > /tmp/turs 2>&1; sg_opcodes --op=0xa4 --sa=0xa /dev/a-0",
                    "sg_stpg --tp=2 --state=ao /dev/a-0",
                    "sg_rtpg -e -d /dev/a-0",
                    "sg_stpg --tp=2 --state=an /dev/a-0",
                    "sg_stpg --tp=1,3 --state=ao,ao /dev/a-0",
                    "sg_stpg --tp=3 --state=s /dev/a-0",
                    "sg_stpg --tp=9 --state=ao /dev/a-0",
                    "sg_stpg --tp=1,2,3 --state=an,ao,an /dev/a-0");

    private static KernelLab lab;
    private static Initiators initiators;

    @BeforeAll
    static void start(KernelLab shared) throws Exception {
        lab = shared;
        initiators = new Initiators(lab);
        DevCluster cluster = lab.cluster();
        for (String volume : List.of("tools", "copy")) {
            cluster.api(1)
                    .change(
                            "POST",
                            "/v1/volumes",
                            "{\"name\": \"%s\", \"size\": \"64MiB\"}".formatted(volume));
        }
        cluster.own(NODE, "tools");
        for (String host : List.of(HOST, STRANGER)) {
            cluster.api(1).change("POST", "/v1/hosts", "{\"name\": \"%s\"}".formatted(host));
        }
        cluster.api(1).change("PUT", "/v1/hosts/" + HOST + "/volumes/tools", "{\"lun\": 0}");
        cluster.api(1).change("PUT", "/v1/hosts/" + HOST + "/volumes/copy", "{\"lun\": 1}");
        initiators.login("a", HOST, NODE);
        initiators.run(DATA).orThrow();
        lab.say("the tools have their volume");
    }

    @AfterAll
    static void stop() throws Exception {
        initiators.logout();
        lab.cluster().deleteVolumes();
    }

    @Test
    @Order(1)
    void aHostThatIsNotMappedSeesNothing() throws Exception {
        // Protects volumes from hosts that log in, known to the cluster or not.
        initiators.login("known", STRANGER, 2);
        initiators.login("unknown", STRANGER + "-2", 3);
        assertThat(initiators.units("a")).containsExactly("a-0", "a-1");
        assertThat(initiators.units("known")).isEmpty();
        assertThat(initiators.units("unknown")).isEmpty();
    }

    @Test
    @Order(2)
    void theToolsShowWhatTheStandardsSay() throws Exception {
        // Protects every answer that some host reads: a golden file was read against SPC-4, SBC-3.
        compare(cases());
    }

    @Test
    @Order(3)
    void explicitAluaLetsAHostMoveTheVolume() throws Exception {
        // Protects hosts that choose the path: what is answered is true, what cannot be is refused.
        lab.explicitAlua(true);
        compare(Map.of("stpg-explicit", EXPLICIT));
        assertThat(lab.cluster().owner(2, "tools")).isEqualTo(2);
        lab.explicitAlua(false);
    }

    private static void compare(Map<String, List<String>> cases) throws Exception {
        GoldenFiles golden =
                new GoldenFiles(GOLDEN)
                        .naming("602a510[0-9a-f]{25}", "NAA")
                        .naming("\\b[0-9a-f]{32}\\b", "SERIAL")
                        .naming(lab.cluster().targetName(), "TARGET")
                        .naming("0x00023d[0-9a-f]{6}", "ISID")
                        .naming("\\b\\d{1,3} ?%", "PERCENT")
                        .naming("(?<=(?:commands|received|transmitted|intervals) = )\\d+", "COUNT")
                        .naming("(?<=resource count: )\\d+", "COUNT")
                        .naming("(?<=bytes processed = )\\d+", "COUNT")
                        .naming("(?<=80 01 00 00 )(?:[0-9a-f]{2} ?){4}", "COUNT");
        for (Map.Entry<String, List<String>> each : cases.entrySet()) {
            List<Program.Result> results = initiators.run(each.getValue());
            golden.check(each.getKey(), each.getValue(), results);
        }
        assertThat(golden.differences()).isEmpty();
    }

    /**
     * Copies by token, by ddpt's helper. Version 0.97 writes each range descriptor one byte too
     * early, so that its numbers count 256 blocks; {@code ddpt --odx} stumbles over that itself.
     */
    private static List<String> tokens() {
        String read =
                "sg_raw -r 4k -o /tmp/to /dev/a-1 88 00 00 00 00 00 00 00 %s 00 00 00 08 00 00;";
        return List.of(
                "ddptctl --info /dev/a-0",
                "sg_raw -s 4k -i /tmp/data /dev/a-0 8a 00 00 00 00 00 00 00 01 00 00 00 00 08 00 00",
                "ddptctl --pt=1,1,0,1 --rtf=/tmp/token /dev/a-0",
                "ddptctl --info --rtf=/tmp/token | grep -v identifier",
                // what the token stands for stays as it was
                "sg_write_same --10 --in=/dev/zero --xferlen=512 --lba=256 --num=8 /dev/a-0",
                "ddptctl --wut=4,2 --rtf=/tmp/token /dev/a-1",
                read.formatted("04 00") + " cmp /tmp/data /tmp/to",
                "ddptctl --wut=4,3 --rtf=/tmp/token /dev/a-1",
                "ddptctl --receive /dev/a-1",
                "ddptctl --prefer_rcs --receive /dev/a-1",
                "ddptctl --immed --wut=8,1 --rtf=/tmp/token /dev/a-1; ddptctl --poll /dev/a-1",
                read.formatted("08 00") + " cmp /tmp/data /tmp/to",
                "ddptctl --rtype=zero --rtf=/tmp/token --wut=8,1 /dev/a-1",
                "sg_get_lba_status --maxlen=1024 --lba=2048 /dev/a-1 | head -3",
                "head -c 300 /tmp/token > /tmp/forged; tail -c 212 /tmp/data >> /tmp/forged;"
                        + " ddptctl --wut=4,1 --rtf=/tmp/forged /dev/a-1",
                "ddptctl --abort /dev/a-1");
    }

    /** SWP of the control mode page, set and cleared. */
    private static List<String> protection() {
        String select =
                "printf '\\0\\0\\0\\0\\x0a\\x0a\\0\\x10\\x%s\\x40\\0\\0\\0\\0\\0\\0' > /tmp/control;"
                        + " sg_raw -s 16 -i /tmp/control /dev/a-0 15 10 00 00 10 00";
        return List.of(
                select.formatted("08"),
                "sg_modes -p 0xa /dev/a-0",
                "sg_raw -s 512 -i /tmp/data /dev/a-0 0a 00 00 00 01 00",
                "sg_unmap --force --lba=0 --num=8 /dev/a-0",
                "sg_write_same --16 --unmap --lba=0 --num=8 /dev/a-0",
                "sg_compare_and_write --in=/tmp/same --lba=0 --num=1 --xferlen=1024 /dev/a-0",
                "sg_format --format --quick --wait /dev/a-0",
                "sg_xcopy if=/dev/a-1 of=/dev/a-0 bs=512 count=8 2>&1 | grep -v /sec",
                "sg_raw -r 512 -o /tmp/to /dev/a-0 08 00 00 00 01 00",
                select.formatted("00"),
                "sg_raw -s 512 -i /tmp/data /dev/a-0 0a 00 00 00 01 00");
    }

    /** Files and their commands, in order: what writes comes before what looks. */
    private static Map<String, List<String>> cases() {
        Map<String, List<String>> cases = new LinkedHashMap<>();
        cases.put("inq", List.of("sg_inq /dev/a-0", "sg_inq -H /dev/a-0"));
        cases.put("vpd", List.of("sg_vpd -a /dev/a-0", "sg_vpd -H -p 0x87 /dev/a-0"));
        cases.put(
                "opcodes",
                List.of(
                        "sg_opcodes /dev/a-0",
                        "sg_opcodes --op=0x89 /dev/a-0",
                        "sg_opcodes --op=0x9e --sa=0x12 --rctd /dev/a-0",
                        "sg_opcodes --op=0x8b --rctd /dev/a-0",
                        "sg_opcodes --op=0x48 /dev/a-0",
                        "sg_opcodes --tmf --repd /dev/a-0"));
        cases.put(
                "luns",
                List.of(
                        "sg_luns -d /dev/a-0",
                        "sg_luns -s 1 /dev/a-0",
                        "sg_turs -n 3 /dev/a-0",
                        "sg_readcap /dev/a-0",
                        "sg_readcap -l /dev/a-0"));
        cases.put(
                "modes",
                List.of(
                        "sg_modes -a /dev/a-0",
                        "sg_modes -p 0xa,1 /dev/a-0",
                        "sg_modes -p 0x1c,2 /dev/a-0"));
        cases.put(
                "logs",
                List.of("sg_logs /dev/a-0", "sg_logs -a /dev/a-0", "sg_logs -p 0x19 /dev/a-0"));
        cases.put(
                "health",
                List.of(
                        "sg_raw /dev/a-0 1d 04 00 00 00 00",
                        "sg_raw -r 8 /dev/a-0 37 00 18 00 00 00 00 00 08 00",
                        "sg_raw -r 8 /dev/a-0 b7 18 00 00 00 00 00 00 00 08 00 00",
                        "sg_senddiag --list /dev/a-0",
                        "sg_ident --ascii --itype=2 /dev/a-0",
                        "sg_ident --itype=127 /dev/a-0",
                        "sg_timestamp --no_timestamp --origin /dev/a-0"));
        cases.put("rtpg", List.of("sg_rtpg -d /dev/a-0", "sg_rtpg -e -d /dev/a-0"));
        cases.put(
                "stpg",
                List.of("sg_stpg --active /dev/a-0", "sg_opcodes --op=0xa4 --sa=0xa /dev/a-0"));
        cases.put(
                "persist",
                List.of(
                        "sg_persist --no-inquiry -c /dev/a-0",
                        "sg_persist --no-inquiry -k /dev/a-0",
                        "sg_persist --no-inquiry -r /dev/a-0",
                        "sg_persist --no-inquiry --out --register --param-sark=0xabc /dev/a-0",
                        "sg_persist --no-inquiry --out --reserve --param-rk=0xabc --prout-type=5 /dev/a-0",
                        "sg_persist --no-inquiry -k /dev/a-0",
                        "sg_persist --no-inquiry -r /dev/a-0",
                        "sg_persist --no-inquiry -s /dev/a-0",
                        "sg_persist --no-inquiry --out --reserve --param-rk=0xdef --prout-type=5 /dev/a-0",
                        "sg_persist --no-inquiry --out --release --param-rk=0xabc --prout-type=6 /dev/a-0",
                        "sg_persist --no-inquiry --out --clear --param-rk=0xabc /dev/a-0",
                        "sg_persist --no-inquiry -s /dev/a-0"));
        cases.put(
                "compare-and-write",
                List.of(
                        "sg_raw -s 4k -i /tmp/data /dev/a-0 8a 00 00 00 00 00 00 00 00 00 00 00 00 08 00 00",
                        "sg_compare_and_write --in=/tmp/swap --lba=0 --num=1 --xferlen=1024 /dev/a-0",
                        "sg_compare_and_write --in=/tmp/swap --lba=0 --num=1 --xferlen=1024 /dev/a-0",
                        "sg_compare_and_write --in=/tmp/swap --lba=0 --num=2 --xferlen=1024 /dev/a-0",
                        "sg_compare_and_write --in=/tmp/swap --lba=131072 --num=1 --xferlen=1024 /dev/a-0"));
        cases.put(
                "unmap",
                List.of(
                        "sg_write_same --16 --in=/tmp/data --xferlen=512 --lba=0 --num=64 /dev/a-0",
                        "sg_get_lba_status --maxlen=1024 --lba=0 /dev/a-0",
                        "sg_unmap --force --lba=16 --num=16 /dev/a-0",
                        "sg_get_lba_status --maxlen=1024 --lba=0 /dev/a-0",
                        "sg_unmap --force --lba=131064 --num=16 /dev/a-0",
                        "sg_get_lba_status --maxlen=1024 --lba=131072 /dev/a-0"));
        cases.put(
                "write-same",
                List.of(
                        "sg_write_same --10 --in=/tmp/data --xferlen=512 --lba=64 --num=8 /dev/a-0",
                        "sg_write_same --16 --unmap --lba=0 --num=8 /dev/a-0",
                        "sg_write_same --16 --ndob --lba=32 --num=8 /dev/a-0",
                        "sg_write_same --16 --in=/tmp/data --xferlen=512 --lba=0 --num=0 /dev/a-0",
                        "sg_get_lba_status --maxlen=1024 --lba=0 /dev/a-0"));
        cases.put(
                "xcopy",
                List.of(
                        "sg_copy_results -p /dev/a-0",
                        "sg_xcopy if=/dev/a-0 of=/dev/a-1 bs=512 count=96 2>&1 | grep -v /sec",
                        "sg_get_lba_status --maxlen=1024 --lba=0 /dev/a-1",
                        "sg_raw -r 48k -o /tmp/from /dev/a-0 88 00 00 00 00 00 00 00 00 00 00 00 00 60 00 00;"
                                + " sg_raw -r 48k -o /tmp/to /dev/a-1 88 00 00 00 00 00 00 00 00 00 00 00 00 60 00 00;"
                                + " cmp /tmp/from /tmp/to",
                        "sg_copy_results -s --list_id=7 /dev/a-0",
                        "sg_copy_results -s --list_id=1 /dev/a-0"));
        cases.put("odx", tokens());
        cases.put("protect", protection());
        cases.put(
                "format",
                List.of(
                        "sg_format --format --quick --wait /dev/a-0",
                        "sg_get_lba_status --maxlen=1024 --lba=0 /dev/a-0",
                        "sg_format --format --quick --wait --fmtpinfo=2 /dev/a-0"));
        return cases;
    }
}
