package io.ashlar.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.http.contract.Json;
import java.net.http.HttpResponse;
import tools.jackson.databind.JsonNode;

/** A secure node with helpers for projects. JSON is written with single quotes. */
public abstract class ProjectFixture extends SecureApiFixture {
    /** Returns the secret of an operator's token. */
    protected String project(String name, String quotas) throws Exception {
        ok(ROOT, "POST", "/v1/projects", "{'name':'%s','quotas':%s}".formatted(name, quotas));
        return ok(
                        ROOT,
                        "POST",
                        "/v1/tokens",
                        "{'name':'ci','role':'operator','project':'%s'}".formatted(name))
                .path("secret")
                .asString();
    }

    protected HttpResponse<String> call(
            String token, String method, String path, String body, String... headers)
            throws Exception {
        return send(
                token,
                method,
                path,
                body.isEmpty() ? null : Json.MAPPER.readTree(body.replace('\'', '"')),
                headers);
    }

    protected JsonNode ok(String token, String method, String path, String body) throws Exception {
        HttpResponse<String> response = call(token, method, path, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 299);
        return Json.MAPPER.readTree(response.body());
    }

    protected JsonNode volume(String token, String name) throws Exception {
        return ok(token, "POST", "/v1/volumes", "{'name':'%s','size':'1MiB'}".formatted(name));
    }

    protected void snapshot(String token, String volume, String name) throws Exception {
        ok(
                token,
                "POST",
                "/v1/snapshots",
                "{'volumes':['%s'],'name':'%s'}".formatted(volume, name));
    }
}
