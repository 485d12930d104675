package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Requests about pools. */
public final class PoolOperations {
    private static final int GROUPS_DEFAULT = 64;
    private static final int REPLICAS_DEFAULT = 3;

    private final ControlAccess control;
    private final Supplier<Schemas.Capacity> capacity;

    public PoolOperations(ControlAccess control, Supplier<Schemas.Capacity> capacity) {
        this.capacity = capacity;
        this.control = control;
    }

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
        int replicas = request.replicas() == null ? REPLICAS_DEFAULT : request.replicas();
        int inSyncMin =
                request.inSyncMin() == null ? defaultMinimum(replicas) : request.inSyncMin();
        if (groups < 1 || groups > Limits.GROUPS_PER_POOL_MAX) {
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
        ControlState state = control.current();
        List<Placement> placements;
        try {
            placements = Planner.place(groups, replicas, state.nodes().values());
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    "pool " + name + " cannot be placed: " + e.getMessage(),
                    "uncordon a node, or add one with a data device");
        }
        control.submit(
                new ClusterCommand.CreatePool(name, replicas, inSyncMin, compression, placements));
        return named(control.current(), name);
    }

    /** Changes a pool's settings. */
    public Schemas.Pool set(String name, Schemas.PoolSettings wanted) {
        Optional<Compression> compression =
                Optional.ofNullable(wanted.compression()).map(PoolOperations::compression);
        if (wanted.equals(
                new Schemas.PoolSettings(null, null, null, null, null, null, wanted.force()))) {
            throw ControlException.invalid(
                    "no setting is given",
                    "give 'compression', 'replicas', 'inSyncMin', 'placementGroups', 'code' or 'coldSeconds'");
        }
        ControlState state = control.current();
        Schemas.Pool pool = named(state, name);
        List<Command> commands = new ArrayList<>();
        if (wanted.placementGroups() != null) {
            commands.add(new ClusterCommand.SplitPool(pool.id(), wanted.placementGroups()));
        }
        if (wanted.replicas() != null || wanted.inSyncMin() != null) {
            int replicas = Objects.requireNonNullElse(wanted.replicas(), pool.replicas());
            if (replicas > pool.replicas()) {
                checkDomains(state, replicas);
                checkSpace(capacity.get(), name, replicas);
            }
            commands.add(
                    new ClusterCommand.SetReplicas(
                            pool.id(),
                            replicas,
                            Objects.requireNonNullElse(
                                    wanted.inSyncMin(), defaultMinimum(replicas))));
        }
        compression.ifPresent(
                each -> commands.add(new ClusterCommand.CompressPool(pool.id(), each)));
        CodingSettings.command(
                        Objects.requireNonNull(state.pools().get(pool.id())), wanted, capacity)
                .ifPresent(commands::add);
        // A command that would be refused goes first, so that nothing is changed.
        commands.stream()
                .sorted(Comparator.comparing(command -> isApplicable(state, command)))
                .forEach(control::submit);
        return named(control.current(), name);
    }

    private static boolean isApplicable(ControlState state, Command command) {
        return ControlStateMachine.apply(state, state.index(), command).outcome()
                instanceof Outcome.Applied;
    }

    /** Copies that fill the disks would stop the writes of all pools. */
    static void checkSpace(Schemas.Capacity capacity, String name, int replicas) {
        for (Schemas.PoolCapacity pool : capacity.pools()) {
            long replicated =
                    pool.usedBytes()
                            - (pool.encoded() == null ? 0 : pool.encoded().fragmentBytes());
            long needed = replicated / pool.replicas() * (replicas - pool.replicas());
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

    private static int defaultMinimum(int replicas) {
        return Math.max(1, replicas - 1);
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
        return new ClusterViews(state, Map.of(), Set.of()).pools();
    }
}
