package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.security.Secrets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Protects revocation: a token does not leave behind the tokens that it created. */
class AccessRulesTest {
    private final Fixture cluster = new Fixture();

    private static Command issue(String name, String creator) {
        return new AccessCommand.IssueToken(
                new ApiToken(name, Role.ADMIN, Secrets.hash(name), 1, 0, creator),
                creator.startsWith("root@") ? "" : Secrets.hash(creator));
    }

    private List<String> tokens() {
        return cluster.state().access().tokens().values().stream()
                .map(token -> token.name() + " by " + token.creator())
                .toList();
    }

    @BeforeEach
    void createTokens() {
        cluster.applied(issue("other", "root@node1"));
        cluster.applied(issue("c", "root@node1"));
        cluster.applied(issue("b", "c"));
        cluster.applied(issue("a", "b"));
        cluster.applied(issue("d", "c"));
    }

    @Test
    void revokingATreeRevokesEveryGeneration() {
        cluster.applied(new AccessCommand.RevokeTokenTree("c", "other"));
        assertThat(tokens()).containsExactly("other by root@node1");
        cluster.rejected(Reason.NOT_FOUND, new AccessCommand.RevokeTokenTree("c", ""));
    }

    @Test
    void aSparedTokenKeepsWhatItCreated() {
        cluster.applied(new AccessCommand.RevokeTokenTree("c", "b"));
        assertThat(tokens()).containsExactly("a by b", "b by root@node1", "other by root@node1");
    }

    @Test
    void theRootOfTheTreeIsNeverSpared() {
        cluster.applied(new AccessCommand.RevokeTokenTree("c", "c"));
        assertThat(tokens()).containsExactly("other by root@node1");
    }

    @Test
    void revokingATokenInBetweenDoesNotDetachItsDescendants() {
        cluster.applied(new AccessCommand.RevokeToken("b"));
        assertThat(tokens()).contains("a by c");
        cluster.applied(new AccessCommand.RevokeTokenTree("c", ""));
        assertThat(tokens()).containsExactly("other by root@node1");
    }

    @Test
    void aRequestThatWasAuthenticatedBeforeTheRevocationCreatesNothing() {
        cluster.applied(new AccessCommand.RevokeTokenTree("c", ""));
        cluster.rejected(Reason.STALE, issue("late", "c"));
        cluster.applied(
                new AccessCommand.CreateToken(
                        new ApiToken("c", Role.ADMIN, Secrets.hash("new"), 2, 0)));
        cluster.rejected(Reason.STALE, issue("late", "c"));
    }
}
