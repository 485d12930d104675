package io.ashlar.csi.cluster;

import io.ashlar.api.Call;
import io.ashlar.api.Response;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Part of a list. A token holds the API's cursor, so it stays valid when items come and go.
 *
 * @param nextToken empty on the last page
 */
public record Page<T>(List<T> items, String nextToken) {
    /** Keeps a response well below gRPC's limit of 4 MiB. */
    private static final int ITEMS_MAX = 5000;

    private static final Pattern CURSOR =
            Pattern.compile("after=[\\w.*+-]*(?:%\\p{XDigit}{2}[\\w.*+-]*)*");

    /** Fetches the page for a CSI request's {@code max_entries} and {@code starting_token}. */
    static <T> Page<T> of(FailoverClient api, Call<List<T>> list, int entriesMax, String token) {
        if (entriesMax < 0) {
            throw CsiException.invalid("max_entries is negative");
        }
        if (!token.isEmpty() && !CURSOR.matcher(token).matches()) {
            throw new CsiException(Code.ABORTED, "starting_token is invalid; list from the start");
        }
        int limit = entriesMax == 0 ? ITEMS_MAX : Math.min(entriesMax, ITEMS_MAX);
        String after =
                token.isEmpty()
                        ? null
                        : URLDecoder.decode(token.split("=", 2)[1], StandardCharsets.UTF_8);
        Response response = api.request(list.page(limit, after));
        Matcher cursor = CURSOR.matcher(response.header("Link"));
        return new Page<>(response.resultOf(list), cursor.find() ? cursor.group() : "");
    }
}
