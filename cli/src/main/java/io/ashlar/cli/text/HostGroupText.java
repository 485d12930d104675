package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.List;

/** Formats host groups. */
public final class HostGroupText {
    private HostGroupText() {}

    public static String groups(List<Schemas.HostGroup> groups) {
        return Table.of(groups)
                .column("GROUP", Schemas.HostGroup::name)
                .column("HOSTS", group -> group.hosts().size())
                .column("VOLUMES", HostGroupText::volumes)
                .render();
    }

    private static String volumes(Schemas.HostGroup group) {
        return Words.list(group.mappings(), m -> m.volume() + " (LUN " + m.lun() + ")");
    }

    public static String group(Schemas.HostGroup group) {
        var hosts = Table.of(group.hosts()).column("HOST", host -> host);
        var volumes =
                Table.of(group.mappings())
                        .column("VOLUME", m -> m.volume())
                        .column("LUN", m -> m.lun() + StatusText.mode(m.readOnly(), m.exclusive()));
        return "host group  " + group.name() + "\n\n" + hosts.render() + "\n" + volumes.render();
    }
}
