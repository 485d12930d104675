package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BaseBlocks;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.LayeredReader;
import io.ashlar.replication.group.blocks.LayeredReader.Underlay;
import io.ashlar.replication.group.primary.OpenRequests.Wait;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LayerMaps;
import io.ashlar.replication.group.replica.PartBlocks;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes admitted reads. The lease and the uncommitted entries are checked after the blocks have
 * been fetched; if either forbids the answer, the read waits and starts again. Corrupt blocks are
 * repaired first. Owned by the group's shard.
 */
final class ReadRequests {
    private final Primary primary;
    private final Requests requests;
    private final OpenRequests open;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final LayeredReader seen;
    private final BlockRepair repair;

    ReadRequests(Primary primary, Requests requests, OpenRequests open, GroupContext group) {
        this.primary = primary;
        this.requests = requests;
        this.open = open;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.seen = requests.seen();
        this.repair = requests.repair();
    }

    void read(OwnerRequest request) {
        BlockRange range = Objects.requireNonNull(request.range);
        if (environment.rules().has(Rule.READ_WAIT) && primary.isUncommitted(range)) {
            open.await(request, Wait.COMMIT);
            return;
        }
        if (requests.isFrozen(request)) {
            requests.finish(request, Requests.FROZEN);
            return;
        }
        Underlay underlay = seen.underlay(range.chunk().volume());
        open.beginRead(request);
        boolean leaseBefore = environment.rules().has(Rule.READ_CHECK) || primary.hasLease();
        long beganNanos = environment.clock().nanos();
        LayerMaps.Route route =
                request.readsAllLayers || underlay.base() != null
                        ? null
                        : replica.layerMaps().route(range, underlay.spans(), environment.rules());
        replica.read(
                route == null ? range : route.source(),
                result -> {
                    primary.times().onRead(request, environment.clock().nanos() - beganNanos);
                    if (primary.isClosed()) {
                        return;
                    }
                    if (requests.isFenced(request)) {
                        requests.refuseFenced(request);
                    } else if (environment.rules().has(Rule.READ_WAIT)
                            && environment.rules().has(Rule.READ_CHECK)
                            && primary.isUncommitted(range)) {
                        open.await(request, Wait.COMMIT);
                    } else if (environment.rules().has(Rule.READ_CHECK)
                            ? !primary.hasLease()
                            : !leaseBefore) {
                        open.await(request, Wait.LEASE);
                    } else if (route != null) {
                        answerRead(request, range, route, result);
                    } else {
                        answerRead(request, range, underlay, result);
                    }
                });
    }

    private void answerRead(
            OwnerRequest request, BlockRange range, LayerMaps.Route route, ReadResult result) {
        Blocks blocks = route.isCurrent() ? route.blocks(result) : null;
        if (blocks == null) {
            request.readsAllLayers = true;
            read(request);
        } else {
            PgRequest.Read read = (PgRequest.Read) request.what;
            answerRead(request, range, read.offset(), read.length(), blocks);
        }
    }

    private void answerRead(
            OwnerRequest request, BlockRange range, Underlay underlay, ReadResult result) {
        PgRequest.Read read = (PgRequest.Read) request.what;
        switch (result) {
            case ReadResult.Ok(Blocks own) when !own.hasAbsent() ->
                    answerRead(request, range, read.offset(), read.length(), own);
            case ReadResult.Ok(Blocks own) -> {
                if (underlay.base() == null) {
                    replica.layerMaps().onMiss(range.chunk(), underlay.spans());
                }
                seen.complete(
                        underlay,
                        range,
                        own,
                        all -> {
                            if (seen.isCurrent(read.volume(), underlay)) {
                                answerRead(request, range, read.offset(), read.length(), all);
                            } else {
                                requests.admit(request);
                            }
                        },
                        () -> requests.finish(request, BaseBlocks.UNAVAILABLE));
            }
            case ReadResult.Corrupt(_, int block, String reason) -> {
                environment.counters().corrupt.increment();
                repair.repair(
                        range,
                        repaired -> {
                            if (repaired) {
                                read(request);
                            } else {
                                requests.finish(
                                        request,
                                        new PgReply.Unrecovered(
                                                range.chunk() + " block " + block + ": " + reason));
                            }
                        });
            }
            case ReadResult.Failed(String reason) -> group.leave(reason);
        }
    }

    void answerRead(
            OwnerRequest request,
            BlockRange range,
            int offset,
            int length,
            @Nullable Blocks blocks) {
        if (blocks == null) {
            requests.finish(request, new PgReply.Unrecovered(range + " has no intact copy"));
            return;
        }
        environment.counters().reads.increment();
        environment.counters().readBytes.add(length);
        requests.finish(
                request,
                PartBlocks.reply(offset, length, range, request.cipher.open(range, blocks)));
    }
}
