package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** libvirt's schema accepts the disks that the manual shows. */
@Tag("deploy")
@Tag("needs.libvirt-clients")
@Tag("needs.libxml2-utils")
final class LibvirtExamplesIT {
    private static final Pattern EXAMPLE = Pattern.compile("(?s)```xml\n(.*?)```");
    private static final String DOMAIN =
            "<domain type='kvm'><name>vm1</name><os><type>hvm</type></os><devices>%s</devices></domain>";

    @Test
    void everyDiskIsValid(@TempDir Path directory) throws Exception {
        String page = Files.readString(Packages.HOME.resolve("docs/virtual-machines.md"));
        List<String> disks = EXAMPLE.matcher(page).results().map(match -> match.group(1)).toList();
        assertThat(disks).isNotEmpty();
        for (String disk : disks) {
            Path file = Files.writeString(directory.resolve("domain.xml"), DOMAIN.formatted(disk));
            Program.run(Duration.ofMinutes(1), "virt-xml-validate", file.toString(), "domain")
                    .orThrow();
        }
    }
}
