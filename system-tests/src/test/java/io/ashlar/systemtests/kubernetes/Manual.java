package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** docs/kubernetes.md, whose commands and examples the tests use. */
final class Manual {
    private Manual() {}

    /**
     * Its commands that install the chart, for the directory of the packages and without a
     * registry.
     */
    static String helmInstallation() throws IOException {
        return find("(?s)\n +(kubectl create namespace .*?)\n +kubectl -n ashlar-csi get pods")
                .getFirst()
                .replace("target/package/ashlar-csi-TAG.tgz", "ashlar-csi-*.tgz")
                .replace("registry.example.org/", "localhost/");
    }

    /** The first group of each match; there must be one. */
    static List<String> find(String regex) throws IOException {
        String text = Files.readString(ControlPlane.HOME.resolve("docs/kubernetes.md"));
        List<String> found =
                Pattern.compile(regex)
                        .matcher(text)
                        .results()
                        .map(match -> match.group(1))
                        .toList();
        assertThat(found).as("matches of %s in the manual", regex).isNotEmpty();
        return found;
    }
}
