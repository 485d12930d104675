package io.ashlar.metadata.wire;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Optional;

/** The settings of single sign-on in {@code control.proto}. */
final class ProtoSsoCodec {
    private ProtoSsoCodec() {}

    static Proto.SsoSettings toMessage(Optional<SsoSettings> settings) {
        Proto.SsoSettings.Builder message = Proto.SsoSettings.newBuilder();
        settings.ifPresent(sso -> {
            message.setIssuer(sso.issuer())
                    .setClientId(sso.clientId())
                    .setCaCertificates(sso.caCertificates())
                    .setGroupsClaim(sso.groupsClaim())
                    .setSessionSeconds(sso.sessionSeconds())
                    .addAllScopes(sso.scopes());
            sso.clientSecret().map(ProtoBackupCodec::toMessage).ifPresent(message::setClientSecret);
            sso.grants()
                    .forEach(grant ->
                            message.addGrantsBuilder()
                                    .setGroup(grant.group())
                                    .setRole(grant.role().label())
                                    .setProject(grant.project()));
        });
        return message.build();
    }

    static Optional<SsoSettings> read(Proto.SsoSettings message) {
        return message.equals(Proto.SsoSettings.getDefaultInstance())
                ? Optional.empty()
                : Optional.of(
                        new SsoSettings(
                                message.getIssuer(),
                                message.getClientId(),
                                message.getCaCertificates(),
                                message.getGroupsClaim(),
                                message.getSessionSeconds(),
                                message.getGrantsList().stream()
                                        .map(grant ->
                                                new SsoSettings.Grant(
                                                        grant.getGroup(),
                                                        Role.named(grant.getRole())
                                                                .orElseThrow(() ->
                                                                        new WireFormatException(
                                                                                "an unknown role")),
                                                        grant.getProject()))
                                        .toList(),
                                message.getScopesList(),
                                message.hasClientSecret()
                                        ? Optional.of(
                                                ProtoBackupCodec.sealed(message.getClientSecret()))
                                        : Optional.empty()));
    }

    static Proto.ResealClientSecret toMessage(AccessCommand.ResealClientSecret command) {
        return Proto.ResealClientSecret.newBuilder()
                .setExpected(ProtoBackupCodec.toMessage(command.expected()))
                .setSecret(ProtoBackupCodec.toMessage(command.secret()))
                .build();
    }

    static AccessCommand.ResealClientSecret read(Proto.ResealClientSecret message) {
        return new AccessCommand.ResealClientSecret(
                ProtoBackupCodec.sealed(message.getExpected()),
                ProtoBackupCodec.sealed(message.getSecret()));
    }
}
