package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.List;
import java.util.stream.Collectors;

/** Formats host groups. */
public final class HostGroupText {
    private HostGroupText() {}

    public static String groups(List<Schemas.HostGroup> groups) {
        Table table = new Table("GROUP", "HOSTS", "VOLUMES");
        for (Schemas.HostGroup group : groups) {
            table.row(
                    group.name(),
                    group.hosts().size(),
                    group.mappings().stream()
                            .map(m -> m.volume() + " (LUN " + m.lun() + ")")
                            .collect(Collectors.joining(", ")));
        }
        return table.render();
    }

    public static String group(Schemas.HostGroup group) {
        Table hosts = new Table("HOST");
        group.hosts().forEach(host -> hosts.row(host));
        Table volumes = new Table("VOLUME", "LUN");
        group.mappings()
                .forEach(m ->
                        volumes.row(
                                m.volume(),
                                m.lun() + StatusText.mode(m.readOnly(), m.exclusive())));
        return "host group  " + group.name() + "\n\n" + hosts.render() + "\n" + volumes.render();
    }
}
