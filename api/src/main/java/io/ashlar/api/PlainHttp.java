package io.ashlar.api;

import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Clients for an open API; for a secure one, replace the builder's TLS context. */
public final class PlainHttp {
    private PlainHttp() {}

    /**
     * A client with an empty trust store, because loading the JDK's CA list takes longer than the
     * requests.
     */
    public static HttpClient.Builder client(Duration connectTimeout) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[0], new SecureRandom());
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(context)
                    .connectTimeout(connectTimeout);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has TLS
        }
    }
}
