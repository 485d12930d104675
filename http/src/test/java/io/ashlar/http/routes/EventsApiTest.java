package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.ClusterEvent;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.model.Limits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventsApiTest extends ApiFixture {
    private List<ClusterEvent> recorded(String code) {
        api.operations().monitoring.eventRecorder.record();
        return Stream.of(get("/v1/events", ClusterEvent[].class))
                .filter(event -> event.code().equals(code))
                .toList();
    }

    private static List<Condition> lostBlocks(int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        HealthCode.BLOCKS_LOST.about("volume/v" + i, "x".repeat(400), "restore it"))
                .toList();
    }

    @Test
    void recordsEachOutageOnce() {
        down.add(3);
        assertThat(recorded("NODE_DOWN"))
                .extracting(ClusterEvent::subject)
                .containsExactly("node/3");
        long index = metadata.state().index();
        assertThat(recorded("NODE_DOWN").getFirst().ended()).isNull();
        assertThat(metadata.state().index()).isEqualTo(index);

        down.clear();
        assertThat(recorded("NODE_DOWN").getFirst().ended()).isNotNull();
        down.add(3);
        assertThat(recorded("NODE_DOWN")).hasSize(2);
        assertThat(metadata.state().administration().audit()).isEmpty();
    }

    @Test
    void aDiskFailureLastsWhileItsNodeIsDown() {
        var device =
                metadata.state()
                        .nodes()
                        .get(new NodeId(2))
                        .deviceBytes()
                        .keySet()
                        .iterator()
                        .next();
        nodeTwoReports =
                "{\"devices\": [{\"id\": \"%s\", \"failure\": \"I/O error\"}]}"
                        .formatted(device.value());
        assertThat(recorded("DEVICE_FAILED")).hasSize(1);

        down.add(2);
        assertThat(recorded("DEVICE_FAILED").getFirst().ended()).isNull();

        down.clear();
        nodeTwoReports = "{}";
        assertThat(recorded("DEVICE_FAILED").getFirst().ended()).isNotNull();
    }

    @Test
    void manyConditionsNeitherHideNorDisplaceALostNode() {
        down.add(3);
        for (int round = 0; round < 100; round++) {
            List<Condition> conditions = lostBlocks(round % 2 == 0 ? 200 : 0);
            localConditions = () -> conditions;
            api.operations().monitoring.eventRecorder.record();
        }
        assertThat(recorded("NODE_DOWN")).singleElement().extracting(ClusterEvent::ended).isNull();
        assertThat(get("/v1/events", ClusterEvent[].class)).hasSize(Limits.EVENTS_MAX);
    }
}
