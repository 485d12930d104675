package io.ashlar.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.api.Schemas.Addresses;
import io.ashlar.api.Schemas.HostPath;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.StdConverter;

/**
 * JSON for a node that may run another build: a response may have more fields or fewer, and a
 * request omits its null fields, which an older node would refuse as unknown.
 */
public final class ClientJson {
    public static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .disable(
                            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .changeDefaultPropertyInclusion(
                            inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
                    .addMixIn(Addresses.class, DefaultPortals.class)
                    .addMixIn(HostPath.class, DefaultTransport.class)
                    .build();

    private ClientJson() {}

    /** Nodes of earlier releases send no lists of portals. */
    @JsonDeserialize(converter = DefaultPortals.class)
    static final class DefaultPortals extends StdConverter<Addresses, Addresses> {
        @Override
        public Addresses convert(Addresses a) {
            return new Addresses(
                    a.iscsi(),
                    a.data(),
                    a.liveness(),
                    a.raft(),
                    a.api(),
                    a.nvme(),
                    Objects.requireNonNullElse(a.iscsiPortals(), List.of(a.iscsi())),
                    Objects.requireNonNullElse(
                            a.nvmePortals(), Stream.ofNullable(a.nvme()).toList()),
                    Objects.requireNonNullElse(a.nvmeRdmaPortals(), List.of()));
        }
    }

    /** Nodes of earlier releases send no transport. */
    @JsonDeserialize(converter = DefaultTransport.class)
    static final class DefaultTransport extends StdConverter<HostPath, HostPath> {
        @Override
        public HostPath convert(HostPath p) {
            return new HostPath(
                    p.host(),
                    p.node(),
                    p.protocol(),
                    p.initiatorPort(),
                    Objects.requireNonNullElse(p.transport(), "tcp"));
        }
    }
}
