package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.cluster.rules.LayoutRules;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Requests about pools. */
public record PoolOperations(
        ControlAccess control,
        Function<ControlState, Map<NodeId, Schemas.LocalCapacity>> capacities) {
    private static final int GROUPS_DEFAULT = 64;
    private static final int REPLICAS_DEFAULT = 3;

    public List<Schemas.Pool> list() {
        return views(control.current());
    }

    public Schemas.Pool show(String name) {
        return named(control.current(), name);
    }

    /**
     * Creates a pool and places its groups on the current nodes. With fewer failure domains than
     * replicas, the missing replicas are added when more nodes join.
     */
    public Schemas.Pool create(Schemas.CreatePool request) {
        String name = request.name();
        if (name == null || name.isBlank()) {
            throw ControlException.invalid("'name' is missing", "give the pool's name");
        }
        int groups = request.placementGroups() == null ? GROUPS_DEFAULT : request.placementGroups();
        ControlState state = control.current();
        PoolLayout layout = LayoutSettings.of(state, request);
        int replicas =
                Objects.requireNonNullElse(
                        request.replicas(),
                        Topology.defaultReplicas(state, layout, REPLICAS_DEFAULT));
        int inSyncMin =
                Objects.requireNonNullElse(
                        request.inSyncMin(), Topology.defaultMinimum(layout, replicas));
        if (groups < 1 || groups > Limits.GROUPS_PER_POOL_MAX || Integer.bitCount(groups) != 1) {
            throw ControlException.invalid(
                    groups + " placement groups",
                    "give a power of two up to " + Limits.GROUPS_PER_POOL_MAX);
        }
        if (replicas < 1 || replicas > Limits.REPLICAS_MAX) {
            throw ControlException.invalid(
                    replicas + " replicas",
                    "give 1 to " + Limits.REPLICAS_MAX + ", 2 or 3 usually");
        }
        Compression compression =
                request.compression() == null
                        ? Compression.NONE
                        : compression(request.compression());
        Pool planned =
                new Pool(0, name, groups, replicas, inSyncMin, compression).withLayout(layout);
        String problem = LayoutRules.problem(state, planned);
        if (problem != null) {
            throw ControlException.invalid("pool " + name + " " + problem);
        }
        List<Placement> placements;
        try {
            placements =
                    Planner.place(
                            groups,
                            replicas,
                            layout,
                            state.servers().stream()
                                    .filter(node -> !node.isInMaintenance())
                                    .toList());
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    "pool " + name + " cannot be placed: " + e.getMessage(),
                    "uncordon a node, or add one with a data device");
        }
        var create =
                new ClusterCommand.CreatePool(name, replicas, inSyncMin, compression, placements);
        control.submit(
                layout.equals(PoolLayout.ANY)
                        ? create
                        : new ClusterCommand.CreatePoolWithLayout(create, layout));
        return named(control.current(), name);
    }

    /** Changes a pool's settings. */
    public Schemas.Pool set(String name, Schemas.PoolSettings wanted) {
        Optional<Compression> compression =
                Optional.ofNullable(wanted.compression()).map(PoolOperations::compression);
        if (wanted.equals(Schemas.PoolSettings.builder().force(wanted.force()).build())) {
            throw ControlException.invalid(
                    "no setting is given",
                    "give 'compression', 'replicas', 'inSyncMin', 'placementGroups', 'code', 'coldSeconds', 'sites', 'deviceClass' or 'fragmentClass'");
        }
        ControlState state = control.current();
        Schemas.Pool pool = named(state, name);
        List<Command> commands = new ArrayList<>();
        if (wanted.placementGroups() != null) {
            commands.add(new ClusterCommand.SplitPool(pool.id(), wanted.placementGroups()));
        }
        Pool present = Objects.requireNonNull(state.pools().get(pool.id()));
        replicasAndLayout(state, present, wanted).ifPresent(commands::add);
        compression.ifPresent(
                each -> commands.add(new ClusterCommand.CompressPool(pool.id(), each)));
        CodingSettings.command(present, wanted).ifPresent(commands::add);
        List<Command> ordered = inApplicableOrder(state, commands);
        PoolLayout layout = LayoutSettings.of(state, present.layout(), wanted);
        Optional<ErasureCode> code = CodingSettings.code(present, wanted);
        if (PoolSpace.isAffectedBy(present, layout, code)) {
            new PoolSpace(state, present, capacities.apply(state))
                    .check(
                            layout,
                            Objects.requireNonNullElse(wanted.replicas(), present.replicas()),
                            code);
        }
        control.submitAll(ordered);
        return named(control.current(), name);
    }

    private Optional<Command> replicasAndLayout(
            ControlState state, Pool pool, Schemas.PoolSettings wanted) {
        PoolLayout layout = LayoutSettings.of(state, pool.layout(), wanted);
        boolean beginsToSpan = layout.spansSites() && !pool.layout().spansSites();
        int replicas =
                Objects.requireNonNullElse(
                        wanted.replicas(),
                        beginsToSpan
                                ? Math.max(
                                        pool.replicas(),
                                        Topology.defaultReplicas(state, layout, pool.replicas()))
                                : pool.replicas());
        if (replicas > pool.replicas()) {
            checkDomains(state, replicas);
            checkSpace(
                    new CapacityViews(state, capacities.apply(state)).all(null),
                    pool.name(),
                    replicas);
        }
        boolean setsReplicas =
                wanted.replicas() != null || wanted.inSyncMin() != null || beginsToSpan;
        var command =
                new ClusterCommand.SetReplicas(
                        pool.id(),
                        replicas,
                        Objects.requireNonNullElse(
                                wanted.inSyncMin(),
                                setsReplicas
                                        ? Topology.defaultMinimum(layout, replicas)
                                        : pool.inSyncMinWanted()));
        return layout.equals(pool.layout())
                ? Optional.<Command>of(command).filter(_ -> setsReplicas)
                : Optional.of(new ClusterCommand.SetLayout(command, layout));
    }

    /**
     * Orders commands so that each can be applied after those before it.
     *
     * @throws ControlException if there is no such order; nothing has been changed then
     */
    private static List<Command> inApplicableOrder(ControlState state, List<Command> commands) {
        List<Command> left = new ArrayList<>(commands);
        List<Command> ordered = new ArrayList<>();
        ControlState changed = state;
        while (!left.isEmpty()) {
            ControlState before = changed;
            Command next =
                    left.stream()
                            .filter(command ->
                                    apply(before, command).outcome() instanceof Outcome.Applied)
                            .findFirst()
                            .orElse(left.getFirst());
            Result result = apply(before, next);
            if (result.outcome() instanceof Outcome.Rejected rejected) {
                throw ControlException.of(rejected);
            }
            changed = result.state();
            left.remove(next);
            ordered.add(next);
        }
        return ordered;
    }

    private static Result apply(ControlState state, Command command) {
        return ControlStateMachine.apply(state, state.index() + 1, command);
    }

    /** The raw bytes of a pool's replicas. */
    private static long replicatedBytes(Schemas.PoolCapacity pool) {
        return pool.usedBytes() - (pool.encoded() == null ? 0 : pool.encoded().fragmentBytes());
    }

    /** Copies that fill the disks would stop the writes of all pools. */
    static void checkSpace(Schemas.Capacity capacity, String name, int replicas) {
        for (Schemas.PoolCapacity pool : capacity.pools()) {
            long needed = replicatedBytes(pool) / pool.replicas() * (replicas - pool.replicas());
            long free = pool.leftBytes() * pool.replicas();
            if (pool.name().equals(name) && needed > free) {
                throw ControlException.conflict(
                        "no_space",
                        "the new replicas need "
                                + ByteSize.format(needed)
                                + ", and "
                                + ByteSize.format(free)
                                + " is free",
                        "add disks or nodes first; 'ashlar capacity' shows what is left");
            }
        }
    }

    private static void checkDomains(ControlState state, int replicas) {
        long domains =
                state.nodes().values().stream()
                        .filter(node -> !node.devices().isEmpty())
                        .map(NodeRecord::failureDomain)
                        .distinct()
                        .count();
        if (replicas > domains) {
            throw ControlException.invalid(
                    replicas + " replicas need as many failure domains, and there are " + domains,
                    "add nodes first, or give fewer replicas");
        }
    }

    /** Deletes an empty pool. */
    public void delete(String name) {
        control.submit(new ClusterCommand.DeletePool(named(control.current(), name).id()));
    }

    private static Compression compression(String text) {
        return Compression.named(text)
                .orElseThrow(() ->
                        ControlException.invalid(
                                "there is no compression '" + text + "'", "give 'lz4' or 'none'"));
    }

    private static Schemas.Pool named(ControlState state, String name) {
        for (Schemas.Pool pool : views(state)) {
            if (pool.name().equals(name)) {
                return pool;
            }
        }
        throw ControlException.notFound(
                "there is no pool '" + name + "'", "list the pools with 'ashlar pool list'");
    }

    private static List<Schemas.Pool> views(ControlState state) {
        return ClusterViews.plain(state).pools();
    }
}
