package io.ashlar.http.routes;

import io.ashlar.api.Schemas;
import io.ashlar.control.Operations;

/** Backup repositories, policies, restores and live imports. */
final class BackupRoutes {
    private BackupRoutes() {}

    static void add(Routes routes, Operations ops) {
        String one = "/v1/backup-repositories/{repository}";
        routes.named(
                "/v1/backup-repositories",
                r -> ops.repositories.list(),
                Schemas.BackupRepository::name);
        routes.add(
                "PUT",
                one,
                (r, p) ->
                        ops.repositories.set(
                                p.get("repository"), r.body(Schemas.SetBackupRepository.class)));
        routes.delete(one, (r, p) -> ops.repositories.delete(p.get("repository")));
        routes.get(one + "/check", (r, p) -> ops.repositories.checkAll(p.get("repository")));
        routes.get(
                "/v1/local/backup-repositories/{repository}/check",
                (r, p) -> ops.repositories.check(p.get("repository")));

        routes.get(one + "/backups", (r, p) -> ops.backups.backups(p.get("repository")));
        routes.get(one + "/series", (r, p) -> ops.backups.series(p.get("repository")));
        routes.add(
                "DELETE",
                one + "/backups/{backup}",
                (r, p) ->
                        ops.backups.deleteBackup(
                                p.get("repository"), p.get("backup"), r.flag("force")));
        routes.add(
                "DELETE",
                one + "/series/{series}",
                (r, p) ->
                        ops.backups.deleteSeries(
                                p.get("repository"), p.get("series"), r.flag("force")));
        routes.add("POST", one + "/prune", (r, p) -> ops.backups.prune(p.get("repository")));

        String policy = "/v1/backup-policies/{policy}";
        routes.named("/v1/backup-policies", r -> ops.policies.list(), Schemas.BackupPolicy::name);
        routes.get(policy, (r, p) -> ops.policies.show(p.get("policy")));
        routes.add(
                "PUT",
                policy,
                (r, p) -> ops.policies.set(p.get("policy"), r.body(Schemas.SetBackupPolicy.class)));
        routes.delete(policy, (r, p) -> ops.policies.delete(p.get("policy")));
        routes.add("POST", policy + "/run", (r, p) -> ops.policies.run(p.get("policy")));
        routes.add("POST", policy + "/verify", (r, p) -> ops.policies.verify(p.get("policy")));

        routes.named("/v1/restores", r -> ops.restores.list(), Schemas.Fill::volume);
        routes.create(
                "/v1/restores",
                (r, p) -> ops.restores.restore(r.body(Schemas.RestoreBackup.class)));
        routes.create(
                "/v1/live-imports",
                (r, p) -> ops.restores.importLive(r.body(Schemas.LiveImport.class)));
    }
}
