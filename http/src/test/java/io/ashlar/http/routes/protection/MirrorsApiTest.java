package io.ashlar.http.routes.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.core.Caller;
import io.ashlar.control.mirrors.MirrorWorkers;
import io.ashlar.control.tasks.TaskRunner;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.metadata.mirrors.MirrorPoint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two open clusters, whose APIs talk over HTTP. */
class MirrorsApiTest {
    private final MirrorSide north = new MirrorSide(1);
    private final MirrorSide south = new MirrorSide(2);

    @BeforeEach
    void pair() {
        south.ok("PUT", "mirror-peers/north", south.using(north.invite("south")));
        north.ok("POST", "volumes", "{'name': 'db', 'size': '16MiB'}");
    }

    @AfterEach
    void stop() {
        for (MirrorSide side : List.of(north, south)) {
            side.close();
        }
    }

    @Test
    void anInvitationWorksOnceAndOnlyOnAnotherCluster() {
        String invitation = north.invite("south");
        north.refuses("PUT", "mirror-peers/me", north.using(invitation), "its own peer");
        south.refuses(
                "PUT", "mirror-peers/again", south.using(invitation), "is peer north already");
        south.refuses(
                "PUT",
                "mirror-peers/north",
                south.using(invitation.substring(0, invitation.length() - 1)),
                "not a complete invitation");
        south.ok(
                "PUT",
                "mirror-peers/north",
                south.using(invitation.replaceAll(".{40}", "$0\\\\r\\\\n")));
        south.refuses("PUT", "mirror-peers/north", south.using(invitation), "used or expired");
        south.refuses(
                "PATCH",
                "mirror-peers/north",
                "{'addresses': ['127.0.0.1:1/v1']}",
                "not an address");
        for (MirrorSide side : List.of(north, south)) {
            assertThat(side.metadata.state().administration().toString())
                    .contains("mirror-peers")
                    .doesNotContain("ashlar-peer-", "ashlar-invitation");
        }
    }

    @Test
    void whatCannotWorkIsRefusedAtOnce() {
        north.ok("POST", "volumes", "{'name': 'secret', 'size': '1MiB', 'encrypted': true}");
        north.refuses("PUT", "mirrors/shop", "{'volumes': ['secret']}", "is encrypted");
        north.refuses(
                "PUT",
                "mirrors/shop",
                "{'volumes': ['db'], 'pool': 'hdd'}",
                "peer south: there is no pool");
        north.refuses(
                "PUT",
                "mirrors/shop",
                "{'volumes': ['db'], 'rpoSeconds': 1}",
                "10 seconds to 7 days");
        south.ok("POST", "volumes", "{'name': 'db', 'size': '1MiB'}");
        north.refuses("PUT", "mirrors/shop", "{'volumes': ['db']}", "another volume db");
        assertThat(north.ok("GET", "mirrors", "")).isEmpty();
        assertThat(south.ok("GET", "mirrors", "")).isEmpty();
    }

    @Test
    void aPeerSeesOnlyItsOwnMirrors() {
        north.ok("PUT", "mirrors/shop", "{'volumes': ['db']}");
        String path = "/v1/peer/mirrors/" + north.metadata.state().mirrors().all().get("shop").id();
        assertThat(
                        Stream.of(
                                        new Caller.OfPeer("south", "", true),
                                        new Caller.OfPeer("south", "", false),
                                        new Caller.OfPeer("west", "", true))
                                .map(grant ->
                                        north.api
                                                .handle(
                                                        new ApiRequest(
                                                                "GET",
                                                                path,
                                                                Map.of(),
                                                                new byte[0],
                                                                new Caller("", "", "", grant),
                                                                ""))
                                                .status()))
                .containsExactly(200, 403, 404);
    }

    @Test
    void aVerificationFindsADifferenceAndAResyncForgetsThePoints() throws Exception {
        north.ok("PUT", "mirrors/shop", "{'volumes': ['db']}");
        north.down.addAll(Set.of(2, 3));
        south.down.addAll(Set.of(2, 3));
        TaskRunner tasks = new TaskRunner(System::nanoTime);
        try (var _ =
                        tasks.start(
                                new MirrorWorkers(
                                                north.api.operations().mirroring.mirrorServices,
                                                north.new FakeLocal().self(),
                                                north.new FakeLocal(),
                                                tasks)
                                        .task());
                var _ =
                        tasks.start(
                                new MirrorWorkers(
                                                south.api.operations().mirroring.mirrorServices,
                                                south.new FakeLocal().self(),
                                                south.new FakeLocal(),
                                                tasks)
                                        .task())) {
            south.await("ok");
            assertThat(south.ok("GET", "volumes/db", "").path("standbyOf").asString())
                    .isEqualTo("shop");
            south.refuses("DELETE", "volumes/db", "", "is in mirror shop");
            south.refuses("DELETE", "mirrors/shop", "", "--force");
            south.refuses("POST", "mirrors/shop/resync", "", "follows the peer already");

            south.ok("POST", "mirrors/shop/rehearse", "{}");
            assertThat(south.ok("GET", "volumes/db-rehearsal", "").path("standbyOf").isNull())
                    .isTrue();

            north.isChanged = true;
            south.ok("POST", "mirrors/shop/verify", "");
            south.await("mismatch");
        }
        north.refuses("POST", "mirrors/shop/failover", "", "different data");
        south.ok("POST", "mirrors/shop/resync", "");
        assertThat(south.metadata.state().mirrors().all().get("shop").points())
                .singleElement()
                .matches(MirrorPoint::isAbandoned);
    }
}
