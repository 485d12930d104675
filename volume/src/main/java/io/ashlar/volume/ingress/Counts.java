package io.ashlar.volume.ingress;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.volume.VolumeTotals;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Collects a volume's I/O totals from all nodes, since each may have owned it. Owned by the volume
 * shard.
 */
final class Counts {
    /** A node that does not reply within this time is omitted, since a host is waiting. */
    private static final long PATIENCE_NANOS = 500_000_000L;

    private static final class Question {
        final SortedSet<NodeId> awaited = new TreeSet<>();
        final Consumer<VolumeTotals> done;
        VolumeTotals sum = VolumeTotals.NONE;

        Question(Consumer<VolumeTotals> done) {
            this.done = done;
        }
    }

    private final IngressContext context;
    private final SortedMap<Long, Question> open = new TreeMap<>();

    Counts(IngressContext context) {
        this.context = context;
    }

    /**
     * @param done receives the sum of the replies; never called from inside this call
     */
    void ask(VolumeId volume, Consumer<VolumeTotals> done) {
        long id = context.numbers().next();
        Question question = new Question(done);
        open.put(id, question);
        for (NodeId node : context.metadata().state().nodes().keySet()) {
            if (context.post().send(node, new ToOwner.Count(id, volume))) {
                question.awaited.add(node);
            }
        }
        context.shard().schedule(PATIENCE_NANOS, () -> finish(id));
    }

    void onAnswer(ProcessId from, ToIngress.Counted answer) {
        Question question = open.get(answer.id());
        if (question != null
                && answer.incarnation() == context.post().self().incarnation()
                && question.awaited.remove(from.node())) {
            question.sum = question.sum.plus(answer.totals());
            if (question.awaited.isEmpty()) {
                finish(answer.id());
            }
        }
    }

    private void finish(long id) {
        Question question = open.remove(id);
        if (question != null) {
            question.done.accept(question.sum);
        }
    }
}
