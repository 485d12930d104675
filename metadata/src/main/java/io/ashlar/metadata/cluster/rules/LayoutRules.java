package io.ashlar.metadata.cluster.rules;

import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.rules.Refusals;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Commands about sites, device classes and pools' layouts, and what a layout needs of the cluster.
 */
public final class LayoutRules {
    private LayoutRules() {}

    static Result describe(Step step, ClusterCommand.DescribeNode command) {
        NodeTraits traits = command.traits();
        Command plain = command.announce().registration();
        NodeRecord node = command.announce().record();
        if (!traits.site().isEmpty() && !Names.isName(traits.site())) {
            throw badSite(traits.site());
        }
        boolean hasStorage =
                !node.devices().isEmpty()
                        || !node.addresses().iscsiPortals().isEmpty()
                        || node.hasNvme();
        if (!node.devices().containsAll(traits.classes().keySet())
                || (traits.isWitness() && hasStorage)) {
            throw Rejection.invalid(
                    node.id()
                            + " reports devices or portals that do not fit its traits; correct its configuration");
        }
        Command described =
                plain instanceof ClusterCommand.ReturnNode
                        ? new ClusterCommand.ReturnNode(node.withTraits(traits))
                        : new ClusterCommand.RegisterNode(node.withTraits(traits));
        Result result =
                step.apply(new ClusterCommand.Announce(described, command.announce().build()));
        NodeRecord registered = result.state().nodes().get(node.id());
        return registered != null
                ? step.applied(result.state().withNode(registered.withTraits(traits)))
                : result;
    }

    static Result setSite(Step step, ClusterCommand.SetNodeSite command) {
        NodeRecord node = step.node(command.node());
        if (!command.site().isEmpty() && !Names.isName(command.site())) {
            throw badSite(command.site());
        }
        return step.applied(
                step.state().withNode(node.with(node.settings().withSite(command.site()))));
    }

    private static Rejection badSite(String site) {
        return Rejection.invalid(
                "site " + Names.quoted(site) + " is not a valid name; " + Names.NAME_RULE);
    }

    /** Also forgets the classes of devices that the node no longer has, which bounds the map. */
    static Result setClass(Step step, ClusterCommand.SetDeviceClass command) {
        NodeRecord node = step.node(command.node());
        if (!node.devices().contains(command.device())) {
            throw NodeRules.noDevice(node.id(), command.device());
        }
        TreeMap<DeviceId, DeviceClass> classes = new TreeMap<>(node.settings().classes());
        classes.keySet().retainAll(node.devices());
        classes.compute(command.device(), (_, _) -> command.deviceClass().orElse(null));
        return step.applied(step.state().withNode(node.with(node.settings().withClasses(classes))));
    }

    static Result setLayout(Step step, ClusterCommand.SetLayout command) {
        Pool pool = step.pool(command.replicas().pool()).withLayout(command.layout());
        return ReplicaCountRules.set(
                step.on(step.state().withPool(pool, List.of())), command.replicas());
    }

    static Result prefer(Step step, ClusterCommand.PreferSite command) {
        ControlState state = step.state();
        if (!command.site().isEmpty() && !Topology.sites(state).contains(command.site())) {
            throw Refusals.noSite(command.site());
        }
        return step.applied(state.withSites(state.sites().withPreferred(command.site())));
    }

    /**
     * Refuses an administrator's change after which a pool cannot have its layout. A pool whose
     * layout was already unsatisfiable blocks only changes of its own layout and replicas.
     */
    static Result keepingLayouts(Step step, Result result) {
        for (Pool pool : result.state().pools().values()) {
            Pool former = step.state().pools().get(pool.id());
            String problem = problem(result.state(), pool);
            if (problem != null
                    && (former == null
                            || problem(step.state(), former) == null
                            || !hasSameShape(former, pool))) {
                throw Rejection.invalid("pool " + pool.name() + " " + problem);
            }
        }
        return result;
    }

    private static boolean hasSameShape(Pool former, Pool pool) {
        return former.layout().equals(pool.layout())
                && former.replicas() == pool.replicas()
                && former.inSyncMinWanted() == pool.inSyncMinWanted()
                && former.coding().code().equals(pool.coding().code());
    }

    /**
     * Why a pool cannot have its layout, or cannot survive the failures that the layout is meant
     * for; null if it can. The text follows the pool's name, and ends with a semicolon and the
     * remedy.
     */
    public static @Nullable String problem(ControlState state, Pool pool) {
        PoolLayout layout = pool.layout();
        if (layout.equals(PoolLayout.ANY)) {
            return null;
        }
        List<String> sites = layout.sites();
        if (sites.size() > 2
                || sites.stream().distinct().count() < sites.size()
                || !sites.stream().allMatch(Names::isName)) {
            return "can be in one site or in two different ones; name these as 'ashlar node list' does";
        }
        String ofSites = layout.spansSites() ? problemOfTwoSites(state, pool) : null;
        if (ofSites != null) {
            return ofSites;
        }
        int each = pool.replicas() / layout.parts().size();
        for (PoolLayout part : layout.parts()) {
            int domains = part.domainsAmong(state.servers().stream());
            if (layout.limitsReplicas() && domains < each) {
                return "needs %s failure domains%s, and would have %s; add nodes or disks, or give it fewer replicas or another layout"
                        .formatted(each, part.describe(), domains);
            }
        }
        return pool.coding().code().map(code -> problemOfCode(state, layout, code)).orElse(null);
    }

    private static @Nullable String problemOfCode(
            ControlState state, PoolLayout layout, ErasureCode code) {
        int domains = PoolLayout.ANY.domainsAmong(layout.forFragments(state.servers()).stream());
        return domains >= code.width()
                ? null
                : "needs %s failure domains with devices for the fragments of code %s, and would have %s; add disks, or choose another class or code"
                        .formatted(code.width(), code, domains);
    }

    private static @Nullable String problemOfTwoSites(ControlState state, Pool pool) {
        List<String> sites = pool.layout().sites();
        if (pool.replicas() % 2 != 0) {
            return "keeps half of its replicas in each site; give it 4 replicas, or 2";
        }
        if (pool.inSyncMinWanted() > pool.replicas() / 2) {
            return "would stop writes when it loses a site; give it a minimum of at most "
                    + pool.replicas() / 2
                    + " in-sync replicas";
        }
        if (pool.coding().isActive()) {
            return "would lose erasure-coded data with a site; give it two sites or a code, and let a decoding finish first";
        }
        if (!Topology.hasVoterOutside(state, sites) || state.administration().voters() == 1) {
            return "survives the loss of a site only with a voter in a third; keep a witness there ('ashlar node join --witness'), and at least three voters";
        }
        for (Pool other : state.pools().values()) {
            if (other.layout().spansSites() && !other.layout().sites().containsAll(sites)) {
                return "must span the same two sites as pool "
                        + other.name()
                        + "; name those, in either order";
            }
        }
        Map<String, String> siteOfDomain = new TreeMap<>();
        for (NodeRecord node : state.servers()) {
            if (sites.contains(node.site())
                    && !siteOfDomain
                            .computeIfAbsent(node.failureDomain(), _ -> node.site())
                            .equals(node.site())) {
                return "needs failure domains that lie in one site, and "
                        + node.failureDomain()
                        + " is in both; give each site's domains their own names";
            }
        }
        return null;
    }
}
