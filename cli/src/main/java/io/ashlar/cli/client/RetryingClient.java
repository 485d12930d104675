package io.ashlar.cli.client;

import io.ashlar.api.Call;
import io.ashlar.api.Response;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Waits;
import io.ashlar.common.Reason;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A retrying client for long transfers. If a node is unreachable or has no leader, it tries the
 * others, for up to two minutes. All of its requests are idempotent. Thread-safe.
 */
public final class RetryingClient {
    /** Header with the checksum of a piece of data. */
    private static final String CHECKSUM = "Ashlar-Crc32c";

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);
    private static final int STATUS_UNAVAILABLE = 503;
    private static final int STATUS_EMPTY = 204;

    private final ClusterClient client;
    private final List<URI> nodes;

    /** The index of the node that replied last. */
    private final AtomicInteger preferred = new AtomicInteger();

    /** The indexes of the nodes that have not answered a call. */
    private final Set<Integer> failed = ConcurrentHashMap.newKeySet();

    public RetryingClient(ClusterClient client) {
        this.client = client;
        this.nodes = client.nodes();
    }

    public <T> T call(Call<T> call) {
        return send(call).value();
    }

    public <T> Reply<T> send(Call<T> call) {
        return new Reply<>(
                call, ClusterClient.body(exchange(call, call.body() instanceof byte[], null)));
    }

    /** Sends the next calls to the node at this HOST:PORT, if that is one of the client's. */
    public void prefer(String address) {
        indexOf(address).ifPresent(preferred::set);
    }

    private OptionalInt indexOf(@Nullable String address) {
        return IntStream.range(0, nodes.size())
                .filter(i -> nodes.get(i).getAuthority().equals(address) && !failed.contains(i))
                .findFirst();
    }

    /**
     * Reads a piece of data and verifies its checksum; empty if it is all zeros.
     *
     * @param address HOST:PORT of the node to try first, unless it has failed before or is not one
     *     of the client's
     */
    public Optional<Payload> read(Call<byte[]> call, @Nullable String address) {
        for (int attempt = 1; ; attempt++) {
            Response response = exchange(call, true, attempt == 1 ? address : null);
            if (response.status() == STATUS_EMPTY) {
                return Optional.empty();
            }
            if (response.status() != 200) {
                ClusterClient.body(response); // throws with the node's message
            }
            byte[] data = response.body();
            String sum = response.header(CHECKSUM);
            if (sum.equals(checksum(data))) {
                return Optional.of(Payload.of(data));
            }
            if (attempt == nodes.size() + 1) {
                throw CliException.failed(
                        "responses from "
                                + response.uri()
                                + " are repeatedly corrupted in transit; check the network and"
                                + " this machine's memory");
            }
            preferred.incrementAndGet();
        }
    }

    public static String checksum(byte[] data) {
        return HexFormat.of().toHexDigits(Crc32c.of(data, 0, data.length));
    }

    private Response exchange(Call<?> call, boolean hasData, @Nullable String address) {
        long begun = System.nanoTime();
        Response refused = null;
        for (int attempt = 0; ; attempt++) {
            int seen = preferred.get();
            int usual = Math.floorMod(seen, nodes.size());
            int chosen = indexOf(address).orElse(usual);
            String problem;
            try {
                URI node = nodes.get(chosen);
                Response response =
                        hasData ? client.exchangeData(node, call) : client.exchange(node, call);
                if (response.status() != STATUS_UNAVAILABLE) {
                    return response;
                }
                refused = response;
                problem = "";
            } catch (IOException e) {
                problem = nodes.get(chosen) + " (" + Reason.of(e) + ")";
            }
            if (System.nanoTime() - begun > RETRY_TIMEOUT.toNanos()) {
                if (refused != null) {
                    ClusterClient.body(refused); // throws with the node's message
                }
                throw CliException.unreachable(
                        "no node answers, the last was " + problem + "; start one, and --resume");
            }
            failed.add(chosen);
            if (chosen == usual) {
                preferred.compareAndSet(seen, seen + 1);
            }
            if (attempt % nodes.size() == nodes.size() - 1) {
                Waits.sleep(RETRY_DELAY);
            }
        }
    }
}
