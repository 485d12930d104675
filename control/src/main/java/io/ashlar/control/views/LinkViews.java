package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.replication.transport.LinkStatus;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Converts the transport and the failures of links between nodes to API objects. */
public final class LinkViews {
    private LinkViews() {}

    public static Schemas.DataLink dataLink(LinkStatus link) {
        return new Schemas.DataLink(
                link.to().value(),
                link.medium().isPresent() ? "ucx" : "tcp",
                link.medium().map(medium -> medium.name().toLowerCase(Locale.ROOT)).orElse(null),
                link.reason().orElse(null),
                link.fallbacks(),
                link.tcpBytes(),
                link.ucxBytes());
    }

    /** The broken links that any node reports. */
    public static SortedSet<Link> lost(Collection<Schemas.Local> answers) {
        TreeSet<Link> lost = new TreeSet<>();
        for (Schemas.Local answer : answers) {
            if (answer.lostLinks() != null) {
                answer.lostLinks()
                        .forEach(l -> lost.add(new Link(new NodeId(l.from()), new NodeId(l.to()))));
            }
        }
        return lost;
    }

    public static @Nullable List<Schemas.LostLink> view(Collection<Link> lost) {
        return lost.isEmpty()
                ? null
                : lost.stream()
                        .map(l -> new Schemas.LostLink(l.from().value(), l.to().value()))
                        .toList();
    }
}
