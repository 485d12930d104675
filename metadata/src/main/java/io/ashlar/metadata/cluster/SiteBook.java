package io.ashlar.metadata.cluster;

import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.SortedMap;

/**
 * An administrator's settings about sites.
 *
 * @param preferred the site that continues when only the link between two sites fails; empty for
 *     the first by name
 * @param hosts the site of each host that has one
 */
public record SiteBook(String preferred, SortedMap<String, String> hosts) {
    public static final SiteBook EMPTY = new SiteBook("", Collections.emptySortedMap());

    public SiteBook withPreferred(String site) {
        return new SiteBook(site, hosts);
    }

    /**
     * @param site empty for none
     */
    public SiteBook withHost(String host, String site) {
        if (site.equals(hosts.getOrDefault(host, ""))) {
            return this;
        }
        return new SiteBook(
                preferred,
                site.isEmpty()
                        ? SortedMaps.without(hosts, host)
                        : SortedMaps.with(hosts, host, site));
    }
}
