package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import org.junit.jupiter.api.Test;

/** A project's token meets its shares, and an administrator's settings, through the API. */
class ProjectLimitsApiTest extends ProjectFixture {
    @Test
    void aJobBeyondTheProjectsShareIsRefused() throws Exception {
        String token = project("acme", "{}");
        volume(token, "db");
        snapshot(token, "db", "s");
        VolumeRecord db = fixture.metadata.state().volumeNamed("acme:db").orElseThrow();
        for (int i = 1; i < Limits.VOLUME_JOBS_MAX / Limits.PROJECT_SHARE_DIVISOR; i++) {
            var clone = new VolumeId(fixture.metadata.state().nextVolumeId());
            fixture.metadata.apply(
                    new SnapshotCommand.CloneVolume("acme:c" + i, db.id(), 1, db.owner(), -1));
            fixture.metadata.apply(
                    new JobCommand.StartJob(
                            new JobKind.Flatten(clone, 2),
                            new JobStamp(db.owner().node(), 1, true)));
        }
        ok(token, "POST", "/v1/volumes/db/snapshots/s/clone", "{'name':'last'}");
        ok(token, "POST", "/v1/volumes/db/snapshots/s/clone", "{'name':'beyond'}");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(
                            call(
                                            token,
                                            "POST",
                                            "/v1/jobs",
                                            "{'kind':'FLATTEN','volume':'last'}",
                                            "Idempotency-Key",
                                            "k")
                                    .statusCode())
                    .isEqualTo(201);
        }
        assertRefused(
                call(token, "POST", "/v1/jobs", "{'kind':'FLATTEN','volume':'beyond'}"),
                409,
                "a project may have 256 open flattens");
        assertThat(fixture.metadata.state().jobs().open()).hasSize(256);
    }

    @Test
    void aTokenCannotUndoAnAdministratorsSettings() throws Exception {
        String token = project("acme", "{}");
        volume(token, "db");
        snapshot(token, "db", "s");
        ok(token, "POST", "/v1/hosts", "{'name':'h'}");
        ok(ROOT, "PUT", "/v1/volumes/acme:db/qos", "{'iops':500}");
        ok(ROOT, "PATCH", "/v1/volumes/acme:db/snapshots/s", "{'isProtected':true}");
        ok(ROOT, "PUT", "/v1/hosts/h/fence", "");

        assertRefused(
                call(token, "DELETE", "/v1/volumes/db/qos", ""), 403, "500 commands per second");
        assertRefused(
                call(token, "PATCH", "/v1/volumes/db/snapshots/s", "{'isProtected':false}"),
                403,
                "has protected");
        assertRefused(call(token, "DELETE", "/v1/hosts/h/fence", ""), 403, "has fenced");
        assertRefused(call(token, "DELETE", "/v1/hosts/h", ""), 403, "has fenced");
        ok(token, "PUT", "/v1/volumes/db/qos", "{'iops':100}");
    }
}
