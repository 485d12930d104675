package io.ashlar.metadata.health;

import io.ashlar.metadata.model.Limits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The history of the health conditions. It is separate from the audit log, so that a flapping node
 * cannot displace audit entries, and so that a recovery does not take events for changes.
 *
 * @param events in the order in which they began
 */
public record EventLog(List<ClusterEvent> events) {
    public static final EventLog EMPTY = new EventLog(List.of());

    public EventLog {
        events = List.copyOf(events);
    }

    public List<ClusterEvent> open() {
        return events.stream().filter(ClusterEvent::isOpen).toList();
    }

    /**
     * Ends the open events that are not present, adds the new ones, and drops the oldest ended
     * ones.
     */
    public EventLog withPresent(List<ClusterEvent> present, long millis) {
        Map<String, ClusterEvent> added = new LinkedHashMap<>();
        present.forEach(event -> added.putIfAbsent(event.key(), event));
        List<ClusterEvent> next = new ArrayList<>();
        for (ClusterEvent event : events) {
            boolean hasEnded = event.isOpen() && added.remove(event.key()) == null;
            next.add(hasEnded ? event.endedAt(millis) : event);
        }
        next.addAll(added.values());
        for (Iterator<ClusterEvent> each = next.iterator();
                next.size() > Limits.EVENTS_MAX && each.hasNext(); ) {
            if (!each.next().isOpen()) {
                each.remove();
            }
        }
        return new EventLog(next);
    }
}
