package io.ashlar.cli.client;

import io.ashlar.common.files.DurableFile;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialException;
import io.ashlar.security.CredentialFile;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What {@code ashlar login} saves, as JSON with a version.
 *
 * @param api node addresses, separated by commas
 * @param ca the cluster's CA certificate, in PEM
 */
public record Login(String api, String ca, String token) {
    private static final int VERSION = 1;

    /** $ASHLAR_LOGIN, or {@code ashlar/login.json} in the user's configuration directory. */
    public static Path file() {
        String home = variable("HOME").orElse(System.getProperty("user.home"));
        return variable("ASHLAR_LOGIN")
                .map(Path::of)
                .orElse(
                        variable("XDG_CONFIG_HOME")
                                .map(Path::of)
                                .orElse(Path.of(home, ".config"))
                                .resolve("ashlar/login.json"));
    }

    /** Empty if it is unset or blank. */
    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
    }

    /** Empty if the user has not logged in. A file that $ASHLAR_LOGIN names must exist. */
    static Optional<Login> ofUser() {
        Path file = file();
        return Files.exists(file) || variable("ASHLAR_LOGIN").isPresent()
                ? Optional.of(read(file))
                : Optional.empty();
    }

    public static Login read(Path file) {
        return CredentialFile.read(file, Login::parse, "run 'ashlar login' again");
    }

    private static Login parse(String text) {
        JsonNode json;
        try {
            json = JsonMapper.shared().readTree(text);
        } catch (JacksonException _) {
            throw new CredentialException("it is not JSON");
        }
        if (json.path("version").asInt(0) != VERSION) {
            throw new CredentialException("it is not a login of version " + VERSION);
        }
        String ca = json.path("ca").asString("");
        Pem.certificate(ca);
        String token = Secrets.parseApiToken(json.path("token").asString(""));
        return new Login(json.path("api").asString(""), ca, token);
    }

    public void write(Path file) throws IOException {
        var json = JsonMapper.shared().createObjectNode();
        json.put("version", VERSION).put("api", api).put("ca", ca).put("token", token);
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        byte[] bytes = JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsBytes(json);
        DurableFile.write(file, bytes, DurableFile.PRIVATE);
    }

    public Credentials credentials() {
        return new Credentials(ClusterTrust.of(Pem.certificate(ca)), token);
    }

    @Override
    public String toString() {
        return "login to " + api;
    }
}
