package io.ashlar.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.security.Machines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Each procedure of docs/layout-procedures.md as printed there, after the failure that it is for.
 */
@Tag("layouts")
final class LayoutProceduresIT {
    private static final Path ROOT =
            Path.of(System.getProperty("ashlar.target"), "layout-procedures");
    private static final String PAGE = "docs/layout-procedures.md";
    private static final String SERVER_REPLACED = "A server is replaced";
    private static final String WITNESS_REINSTALLED = "The witness was reinstalled";
    private static final String THIRD_SERVER = "A third server is added";
    private static final String WITNESS_REMOVED = "The witness is removed";

    private Site site;

    @BeforeEach
    void prepare(TestInfo test) throws IOException {
        Path root =
                Files.createDirectories(ROOT.resolve(test.getTestMethod().orElseThrow().getName()));
        Site.delete(root);
        site = new Site(root, PAGE);
    }

    /** The logs stay. */
    @AfterEach
    void end() throws Exception {
        site.machines.killAll();
        for (int node = 1; node <= 4; node++) {
            if (Files.exists(site.machines.file(node, "disk"))) {
                site.erase(node, "disk");
            }
        }
    }

    @Test
    void everyProcedureIsFollowedHere() throws IOException {
        assertThat(site.procedures().keySet())
                .containsExactlyInAnyOrder(
                        SERVER_REPLACED, WITNESS_REINSTALLED, THIRD_SERVER, WITNESS_REMOVED);
    }

    @Test
    void eachMachineOfTwoServersIsReplacedAndAThirdServerIsAdded() throws Exception {
        site.foundWithWitness(true);
        byte[] db = site.create("db", 16, "--encrypted");
        site.write("db", db);

        lose(2);
        site.write("db", db);
        site.follow(SERVER_REPLACED);
        site.awaitHealthy();

        lose(3);
        site.follow(WITNESS_REINSTALLED);
        site.awaitHealthy();

        // The two new machines are a majority, and have all the data.
        site.kill(1);
        site.verify("db", db);
        site.write("db", db);
        site.start(1);
        site.awaitHealthy();

        site.follow(THIRD_SERVER);
        awaitEmpty(3);
        site.follow(WITNESS_REMOVED);
        site.awaitHealthy();
        awaitReplicas(3);
        site.kill(1);
        site.verify("db", db);
        site.write("db", db);
    }

    private void lose(int... nodes) throws Exception {
        site.kill(nodes);
        for (int node : nodes) {
            Site.delete(site.machines.file(node, ""));
        }
    }

    private void awaitEmpty(int node) throws Exception {
        Waiting.until(
                "node " + node + " is empty",
                Machines.TIMEOUT,
                () -> show(node).contains("it is empty"),
                () -> show(node));
    }

    private String show(int node) throws Exception {
        return site.run(1, "ashlar node show " + node).output();
    }

    /** Every group has this many members, and they are where its pool wants them. */
    private void awaitReplicas(int count) throws Exception {
        Waiting.until(
                "all groups have " + count + " replicas",
                Machines.TIMEOUT,
                () ->
                        site.get("/v1/placement-groups")
                                        .valueStream()
                                        .allMatch(group -> group.path("members").size() == count)
                                && site.get("/v1/pools/default")
                                                .at("/layout/misplacedGroups")
                                                .asInt(0)
                                        == 0,
                () -> site.run(1, "ashlar status").output());
    }
}
