package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shrink, diff and space accounting of a huge, nearly empty volume cost few requests. */
class SparseVolumeApiTest extends ApiFixture {
    private static final long CHUNK_BYTES = 4 << 20;

    private int groups;

    @BeforeEach
    void createVolume() {
        create("{\"name\": \"db\", \"size\": \"100TiB\"}");
        int pool = metadata.state().volumeNamed("db").orElseThrow().pool();
        groups = metadata.state().pools().get(pool).pgCount();
    }

    @Test
    void shrinkAsksEachGroupOnceBeforeAndOnceAfter() {
        String body = "{\"size\": \"1GiB\", \"shrink\": true}";
        assertThat(send("PATCH", "/v1/volumes/db", body).status()).isEqualTo(200);
        assertThat(get("/v1/volumes/db", Schemas.Volume.class).bytes()).isEqualTo(1 << 30);
        assertThat(listRequests).isEqualTo(2 * groups);
    }

    @Test
    void shrinkFindsDataInTheLastChunk() {
        isChanged = true;
        long last = (100L << 40) / CHUNK_BYTES - 1;
        changedChunks.add(last);
        String body = "{\"size\": \"1GiB\", \"shrink\": true}";
        assertThat(failure(send("PATCH", "/v1/volumes/db", body), 409).message())
                .contains("at byte " + (last * CHUNK_BYTES + 3 * 4096));
        assertThat(listRequests).isEqualTo(groups);
    }

    /** One group fills its pages, while another one reports chunks far beyond their ends. */
    @Test
    void pagesReportEachChunkOnce() {
        isChanged = true;
        for (long i = 0; i < 600; i++) {
            changedChunks.add(i * 100 * groups);
        }
        changedChunks.add(20_000_003L);
        assertThat(
                        send("POST", "/v1/snapshots", "{\"volumes\": [\"db\"], \"name\": \"a\"}")
                                .status())
                .isEqualTo(201);

        List<Long> reported = new ArrayList<>();
        for (Long next = 0L; next != null; ) {
            ApiResponse response =
                    query("GET", "/v1/volumes/db/snapshots/a/extents", "offset=" + next, "");
            assertThat(response.status()).isEqualTo(200);
            var page = Json.MAPPER.readValue(response.body(), Schemas.Extents.class);
            page.extents().forEach(extent -> reported.add(extent.offset() / CHUNK_BYTES));
            next = page.next();
        }

        assertThat(reported).containsExactlyElementsOf(changedChunks);
        assertThat(listRequests).isEqualTo(3 * groups);
    }
}
