package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.http.contract.Contract;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditSummaryTest extends ApiFixture {
    private List<String> summaries() {
        return Stream.of(get("/v1/audit", Schemas.Audit[].class))
                .map(Schemas.Audit::summary)
                .toList();
    }

    @Test
    void describesChangesWithTheirNamesAndOptions() {
        create("{\"name\": \"db\", \"size\": \"1GiB\", \"logicalBlockBytes\": 4096}");
        send("POST", "/v1/hosts", "{\"name\": \"iqn.x:$1/{host}\"}");
        send("PUT", "/v1/hosts/iqn.x:$1%2F{host}/chap", "{\"secret\": \"tell-nobody-1\"}");
        send("PATCH", "/v1/volumes/db/labels", "{\"labels\": {\"a\": \"1\", \"b\": \"2\"}}");
        query("DELETE", "/v1/volumes/db", "now=true", "");

        assertThat(summaries())
                .containsExactly(
                        "created volume db (size: 1GiB; logical block bytes: 4 KiB)",
                        "added host iqn.x:$1/{host}",
                        "set the CHAP secret of host iqn.x:$1/{host} (secret: ***)",
                        "labelled volume db (labels: a=1, b=2)",
                        "deleted volume db (options: now=true)");
    }

    /** After a deletion, nothing else says which name an id had. */
    @Test
    void namesWhatARequestSelectedById() {
        create("{\"name\": \"db\", \"size\": \"1GiB\"}");
        Schemas.Volume volume = get("/v1/volumes/db", Schemas.Volume.class);
        String path = "/v1/volumes/id:" + volume.identity();
        send("PATCH", path + "/labels", "{\"labels\": {\"a\": \"1\"}}");
        send("DELETE", path, "");
        send("DELETE", "/v1/trash/id:" + volume.id(), "");

        assertThat(summaries())
                .endsWith(
                        "labelled volume db (labels: a=1)",
                        "deleted volume db",
                        "purged volume db from the trash");
        assertThat(get("/v1/audit", Schemas.Audit[].class))
                .extracting(Schemas.Audit::detail)
                .endsWith("{\"labels\":{\"a\":\"1\"}}", null, null);
    }

    @Test
    void describesWhatRemainsOfATruncatedRequest() {
        List<String> names = IntStream.range(0, 8).mapToObj(i -> i + "v".repeat(50)).toList();
        names.forEach(name -> create("{\"name\": \"" + name + "\", \"size\": \"1GiB\"}"));
        send(
                "POST",
                "/v1/snapshots",
                names.stream()
                        .collect(
                                Collectors.joining(
                                        "\", \"", "{\"name\": \"s\", \"volumes\": [\"", "\"]}")));

        assertThat(summaries().getLast())
                .startsWith("took snapshot s of " + names.getFirst() + ", ")
                .endsWith(", …");
    }

    @Test
    void everyAuditedChangeHasATemplate() {
        for (String route : routes()) {
            String[] parts = route.split(" ", 2);
            if (!parts[0].equals("GET") && !api.isDirect(parts[0], parts[1])) {
                var operation =
                        Contract.document()
                                .path("paths")
                                .path(parts[1])
                                .path(parts[0].toLowerCase(Locale.ROOT));
                assertThat(operation.has("x-ashlar-audit")).as(route).isTrue();
            }
        }
    }
}
