package io.ashlar.csi.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids and initiator names are stable, distinct, and within their limits. */
final class NamesTest {
    @Test
    void initiatorNamesHaveTheProjectAndTheNode() {
        NodeId node = NodeId.ofName("worker-1");
        assertThat(node.initiator(Protocol.NVME_TCP, "Acme"))
                .isEqualTo("nqn.2026-11.io.ashlar:csi:Acme:worker-1");
        assertThat(node.initiator(Protocol.ISCSI, "Acme"))
                .isEqualTo("iqn.2026-11.io.ashlar:csi:acme:worker-1");
        assertThat(NodeId.ofInitiator(node.initiator(Protocol.ISCSI, "Acme"), "other")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void longestNodeNamesFitAndDiffer(Protocol protocol) {
        NodeId node = NodeId.ofName("n".repeat(252) + "1");
        String project = "P".repeat(31);
        assertThat(node).isNotEqualTo(NodeId.ofName("n".repeat(252) + "2"));
        assertThat(node.toString()).hasSizeLessThanOrEqualTo(128);
        assertThat(NodeId.parse(node.toString())).contains(node);
        assertThat(node.initiator(protocol, project)).hasSizeLessThanOrEqualTo(223);
        assertThat(NodeId.ofInitiator(node.initiator(protocol, project), project)).contains(node);
    }

    @ParameterizedTest
    @ValueSource(strings = {"other:db", "a/../b", "a?now=true", "-a", "a@b", "1-1-1-1-1 "})
    void specialCharactersNeverReachAnApiPath(String text) {
        assertThat(Ids.name(text)).matches("csi-[0-9a-f-]{36}");
        assertThat(Ids.findVolume(text)).isEmpty();
        assertThat(SnapshotId.find(text)).isEmpty();
        assertThat(NodeId.parse("node:" + text)).isEmpty();
    }
}
