package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome.Reason;
import org.junit.jupiter.api.Test;

class AdministrationRulesTest {
    private final Fixture cluster = Fixture.withPool();

    private static AdminRequest request(String key, int step, int node) {
        return new AdminRequest(
                key, step, 5, new NodeId(node), 1_000 + node, "192.0.2.7", "ann", "POST /x", "{}");
    }

    private Administration administration() {
        return cluster.state().administration();
    }

    /** Protects callers who repeat: the second node's command is another one, and does nothing. */
    @Test
    void whatHasAKeyIsDoneOnceWhicheverNodeIsAsked() {
        long volume =
                cluster.applied(
                        new AccessCommand.Administer(request("k", 0, 1), cluster.volume("a", -1)));
        long again =
                cluster.applied(
                        new AccessCommand.Administer(request("k", 0, 2), cluster.volume("b", -1)));
        assertThat(again).isEqualTo(volume);
        assertThat(cluster.state().volumes()).hasSize(1);
        assertThat(administration().audit()).hasSize(1);
        cluster.applied(new AccessCommand.Administer(request("", 0, 1), cluster.volume("b", -1)));
        cluster.applied(new AccessCommand.Administer(request("", 0, 1), cluster.volume("c", -1)));
        assertThat(cluster.state().volumes()).hasSize(3);
    }

    /** Protects requests of several commands: a repeat goes on where the first one ended. */
    @Test
    void eachCommandOfARequestIsDoneOnce() {
        cluster.applied(new AccessCommand.Administer(request("k", 0, 1), cluster.volume("a", -1)));
        cluster.applied(new AccessCommand.Administer(request("k", 0, 2), cluster.volume("a", -1)));
        cluster.applied(new AccessCommand.Administer(request("k", 1, 2), cluster.volume("b", -1)));
        cluster.applied(new AccessCommand.Administer(request("k", 1, 1), cluster.volume("b", -1)));
        assertThat(cluster.state().volumes()).hasSize(2);
        assertThat(administration().audit()).hasSize(1);
        cluster.rejected(
                Reason.STALE,
                new AccessCommand.Administer(request("forgotten", 1, 1), cluster.volume("c", -1)));
    }

    /** Protects the log from what changed nothing, and a caller who may try again. */
    @Test
    void whatWasRefusedIsNeitherToldNorRemembered() {
        Command delete = new HostCommand.DeleteHost("h");
        cluster.rejected(
                Reason.NOT_FOUND, new AccessCommand.Administer(request("k", 0, 1), delete));
        assertThat(administration()).isEqualTo(Administration.EMPTY);
        cluster.applied(new HostCommand.CreateHost("h"));
        cluster.applied(new AccessCommand.Administer(request("k", 0, 1), delete));
    }

    /** Protects a request from being taken for another one that has its key by mistake. */
    @Test
    void aKeyIsForOneRequest() {
        cluster.applied(
                new AccessCommand.Administer(request("k", 0, 1), new HostCommand.CreateHost("h")));
        AdminRequest other =
                new AdminRequest("k", 0, 6, new NodeId(1), 1, "192.0.2.7", "", "POST /y", "");
        assertThat(
                        cluster.rejected(
                                Reason.EXISTS,
                                new AccessCommand.Administer(
                                        other, new HostCommand.CreateHost("i"))))
                .contains("another request");
        cluster.rejected(Reason.EXISTS, new AccessCommand.ConcludeRequest(other, 204, ""));
        cluster.rejected(
                Reason.INVALID,
                new AccessCommand.Administer(
                        request("a key", 0, 1), new HostCommand.CreateHost("i")));
    }

    /** Protects repeats from two answers: the first one stands. */
    @Test
    void theFirstAnswerStands() {
        cluster.applied(
                new AccessCommand.Administer(request("k", 0, 1), new HostCommand.CreateHost("h")));
        cluster.applied(new AccessCommand.ConcludeRequest(request("k", 1, 1), 201, "first"));
        cluster.applied(new AccessCommand.ConcludeRequest(request("k", 1, 2), 200, "second"));
        DoneRequest done = administration().requests().get("k");
        assertThat(done.status()).isEqualTo(201);
        assertThat(done.answer()).isEqualTo("first");
        cluster.rejected(
                Reason.INVALID, new AccessCommand.ConcludeRequest(request("l", 0, 1), 404, ""));
    }

    /** Protects the audit log from gaps: what no command did has its line, too. */
    @Test
    void whatNoCommandDidIsToldWhenItIsAnswered() {
        cluster.applied(new AccessCommand.ConcludeRequest(request("", 0, 2), 200, ""));
        assertThat(administration().requests()).isEmpty();
        AuditEntry entry = administration().audit().getFirst();
        assertThat(entry.index()).isEqualTo(cluster.index());
        assertThat(entry.user()).isEqualTo("ann");
        assertThat(entry.node()).isEqualTo(new NodeId(2));
    }

    /** Protects memory and snapshots: the oldest go first. */
    @Test
    void onlyTheNewestAreKept() {
        for (int i = 0; i < Limits.AUDIT_ENTRIES_MAX + 5; i++) {
            cluster.applied(new AccessCommand.ConcludeRequest(request("k" + i, 0, 1), 204, ""));
        }
        assertThat(administration().audit()).hasSize(Limits.AUDIT_ENTRIES_MAX);
        assertThat(administration().audit().getLast().index()).isEqualTo(cluster.index());
        assertThat(administration().requests()).hasSize(Limits.KEYED_REQUESTS_MAX);
        assertThat(administration().requests())
                .containsKey("k" + (Limits.AUDIT_ENTRIES_MAX + 4))
                .doesNotContainKey("k0");
    }
}
