package io.ashlar.cli.access;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.PrintableText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The OAuth device flow: the person signs in with a browser on any machine. */
public final class DeviceSignIn {
    /** RFC 8628, section 3.5. */
    private static final long SLOW_DOWN_SECONDS = 5;

    /** After any other failure the sign-in may still succeed. */
    private static final List<String> REFUSALS =
            List.of("unauthenticated", "forbidden", "invalid", "not_found");

    private DeviceSignIn() {}

    /**
     * Returns an API token.
     *
     * @param client without a token
     */
    public static String run(ClusterClient client, @Nullable String project, PrintWriter out) {
        var begun = client.call(Api.beginSsoOnDevice());
        out.printf(
                "open %s and confirm the code %s%n",
                PrintableText.escape(begun.url()), PrintableText.escape(begun.userCode()));
        var request =
                new Schemas.CompleteSso(begun.deviceSecret(), null, null, null, null, project);
        long interval = Math.max(1, begun.intervalSeconds());
        String reported = "";
        for (long waited = 0; waited < begun.expiresSeconds(); waited += interval) {
            sleep(interval);
            try {
                return client.call(Api.completeSso(request)).secret();
            } catch (CliException e) {
                if (e.hasApiCode("slow_down")) {
                    interval += SLOW_DOWN_SECONDS;
                } else if (REFUSALS.stream().anyMatch(e::hasApiCode)) {
                    throw e;
                } else if (!e.hasApiCode("authorization_pending")
                        && !reported.equals(e.getMessage())) {
                    reported = String.valueOf(e.getMessage());
                    out.printf("still trying: %s%n", PrintableText.escape(reported));
                }
            }
        }
        throw CliException.failed("the code has expired; run the command again");
    }

    private static void sleep(long seconds) {
        try {
            Thread.sleep(Duration.ofSeconds(seconds));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CliException.failed("interrupted; run the command again");
        }
    }
}
