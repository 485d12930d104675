package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A cluster of one node and a browser, which the tests of one subclass share. */
abstract class ConsoleFixture {
    @TempDir static Path directory;
    static final int WRITE_BYTES = 256 << 10;

    static ConsoleCluster cluster;
    static Browser browser;

    static void startClusterAndBrowser(String name, String... options) throws Exception {
        cluster = new ConsoleCluster(directory.resolve(name), 1);
        cluster.start(options);
        browser = new Browser(ConsoleCluster.NETWORK, directory);
    }

    static void logInAsAdmin() throws Exception {
        browser.open(cluster.url(""));
        cluster.logIn(browser, "alice", "admin");
    }

    static void show(String page, String text) throws Exception {
        browser.open(cluster.url(page));
        browser.awaitText("main", text);
    }

    /** Also discards an open form and the data of an earlier visit. */
    static void showAnew(String page, String text) throws Exception {
        browser.open(cluster.url(page));
        browser.reload();
        browser.awaitText("main", text);
    }

    static JsonNode createVolume(String name) throws Exception {
        return cluster.change("POST", "volumes", "{'name': '%s', 'size': '16MiB'}".formatted(name));
    }

    /** Maps a volume to every host, and writes this many times {@link #WRITE_BYTES} to it. */
    static void writeRandomData(String volume, int writes) throws Exception {
        int lun =
                cluster.change("PUT", "volumes/" + volume + "/any-host", "{}").path("lun").asInt();
        var session =
                SessionOptions.of(
                        cluster.nodes.portal(1), cluster.get("status").path("target").asString());
        try (MultipathClient host =
                MultipathClient.open(List.of(session), lun, MultipathOptions.DEFAULT)) {
            byte[] data = new byte[WRITE_BYTES];
            new Random(1).nextBytes(data);
            for (int i = 0; i < writes; i++) {
                host.write((long) i * WRITE_BYTES / 512, data);
            }
        }
    }

    static List<String> names(String list) throws Exception {
        return cluster.get(list).valueStream().map(each -> each.path("name").asString()).toList();
    }

    /** The object with this name in a list of the API. */
    static JsonNode named(String list, String name) throws Exception {
        return cluster.get(list)
                .valueStream()
                .filter(each -> each.path("name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Tests of refusals cause failed requests, but must cause no other error. */
    static void assertOnlyRefusalsWereLogged() {
        assertThat(browser.takeErrors())
                .allMatch(error -> error.matches(".*/v1/.* status of 40[049].*"));
    }

    @AfterAll
    static void stopClusterAndBrowser() throws Exception {
        try (Browser _ = browser) {
            cluster.close();
        }
    }
}
