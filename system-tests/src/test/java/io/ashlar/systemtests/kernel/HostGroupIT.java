package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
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
 * A host group as its hosts see it: two of them, through different nodes (sessions "a" and "b"),
 * and one that is known and not in the group ("c").
 */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
final class HostGroupIT {
    private static final String GROUP = "hypervisors";
    private static final String HOST_A = "iqn.2001-04.org.example:group-a";
    private static final String HOST_B = "iqn.2001-04.org.example:group-b";
    private static final String HOST_C = "iqn.2001-04.org.example:group-c";

    /**
     * What sg3-utils end with when a unit says that it is not there (25/00), or anything like it.
     */
    private static final int ILLEGAL_REQUEST = 5;

    private static final String NOTHING = "Lun list length = 0 which imples 0 lun entries\n";

    private static KernelLab lab;
    private static Initiators initiators;

    @BeforeAll
    static void start(KernelLab shared) throws Exception {
        lab = shared;
        initiators = new Initiators(lab);
        for (String volume : List.of("own", "shared", "heartbeat")) {
            ashlar("volume", "create", volume, "--size", "16MiB");
        }
        ashlar("host-group", "create", GROUP);
        for (String host : List.of(HOST_A, HOST_B, HOST_C)) {
            ashlar("host", "create", host);
        }
        ashlar("host-group", "add", GROUP, HOST_A);
        ashlar("host-group", "add", GROUP, HOST_B);
        ashlar("volume", "map", "own", HOST_A, "--lun", "0");
        initiators.login("a", HOST_A, 1);
        initiators.login("b", HOST_B, 2);
        initiators.login("c", HOST_C, 3);
    }

    @AfterAll
    static void stop() throws Exception {
        initiators.logout();
        lab.cluster().deleteVolumes();
    }

    @Test
    void itsHostsSeeItsVolumesUnderTheSameLunsAndNobodyElseDoes() throws Exception {
        // Protects clusters of hosts that mean the same volume by the same LUN, and what is theirs.
        assertThat(initiators.units("a")).containsExactly("a-0");
        assertThat(initiators.units("b")).isEmpty();
        ashlar("volume", "map", "shared", "--group", GROUP, "--lun", "7");
        // Earlier tests on this cluster may have left LUNs held.
        ashlar("volume", "map", "heartbeat", "--group", GROUP, "--lun", "1");
        for (String session : List.of("a", "b", "c")) {
            initiators.rescan(session);
        }
        assertThat(initiators.units("a")).containsExactly("a-0", "a-1", "a-7");
        assertThat(initiators.units("b")).containsExactly("b-1", "b-7");
        assertThat(initiators.units("c")).isEmpty();
        for (int lun : new int[] {1, 7}) {
            assertThat(identity("b-" + lun)).isEqualTo(identity("a-" + lun));
        }
        assertThat(identity("a-1")).isNotEqualTo(identity("a-7"));
        lab.say("the group's hosts see its volumes");

        ashlar("host-group", "remove", GROUP, HOST_B);
        assertThat(said("sg_luns /dev/b-7")).isEqualTo(NOTHING);
        for (int lun : new int[] {1, 7}) {
            String read = "sg_raw -r 512 -o /tmp/read /dev/b-%d 28 00 00 00 00 00 00 00 01 00";
            assertThat(initiators.runPastAttentions(List.of(read.formatted(lun))).getFirst())
                    .returns(ILLEGAL_REQUEST, Program.Result::exitCode);
        }
        initiators.logout("b");
        initiators.login("b", HOST_B, 2);
        assertThat(initiators.units("b")).as("of a host that has left").isEmpty();
        initiators.rescan("a");
        assertThat(said("sg_turs /dev/a-7")).isEmpty();
        assertThat(initiators.units("a")).containsExactly("a-0", "a-1", "a-7");
        lab.say("the host that left sees nothing any more");
    }

    /** What a host knows a volume by, whatever its LUN. */
    private static String identity(String unit) throws Exception {
        return said("sg_vpd -q -p sn /dev/" + unit);
    }

    private static String said(String command) throws Exception {
        return initiators.runPastAttentions(List.of(command)).getFirst().orThrow().output();
    }

    private static void ashlar(String... arguments) throws Exception {
        lab.cluster().ashlar(1, arguments).orThrow();
    }
}
