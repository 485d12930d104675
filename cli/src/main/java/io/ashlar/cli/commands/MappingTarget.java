package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a volume is mapped to: a host, a host group, or every host if both are null. */
record MappingTarget(@Nullable String host, @Nullable String group) {
    static MappingTarget of(
            Connection connection, @Nullable String host, @Nullable String group, boolean anyHost) {
        if ((host != null ? 1 : 0) + (group != null ? 1 : 0) + (anyHost ? 1 : 0) != 1) {
            throw connection.usage("give a host, --group GROUP, or --any-host");
        }
        return new MappingTarget(host, group);
    }

    /** Fails if the host or group does not exist. */
    void checkExists(Connection connection) {
        if (host != null) {
            connection.send(Api.showHost(host));
        } else if (group != null) {
            connection.send(Api.showHostGroup(group));
        }
    }

    Call<?> map(String volume, Schemas.MapVolume request) {
        return host != null
                ? Api.mapVolume(host, volume, request)
                : group != null
                        ? Api.mapVolumeToGroup(group, volume, request)
                        : Api.mapVolumeToEveryHost(volume, request);
    }

    Call<?> unmap(String volume) {
        return host != null
                ? Api.unmapVolume(host, volume)
                : group != null
                        ? Api.unmapVolumeFromGroup(group, volume)
                        : Api.unmapVolumeFromEveryHost(volume);
    }

    /** Describes the response to {@link #map}. */
    String sees(String volume, JsonNode mapping) {
        return this
                + (group != null ? " see " : " sees ")
                + volume
                + " as LUN "
                + mapping.path("lun").asInt(0);
    }

    @Override
    public String toString() {
        return host != null
                ? "host " + host
                : group != null ? "the hosts of " + group : "every host";
    }
}
