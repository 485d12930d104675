package io.ashlar.control.hosts;

import io.ashlar.api.Schemas;
import io.ashlar.common.InitiatorName;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Requests about the CHAP secrets and NVMe keys of hosts. A host that has any of them cannot use a
 * protocol for which it has none, so a change with that effect needs {@code force}.
 */
public record HostSecretOperations(
        ControlAccess control, KeyOperations keys, HostOperations hosts) {

    public Schemas.Host setChap(String host, Schemas.HostChap request, boolean force) {
        String name = InitiatorName.parse(host);
        String remedy = "give the host's secret, or DELETE to turn off authentication";
        ChapSecrets secrets =
                new ChapSecrets(
                        Secret.of(ControlException.required(request.secret(), "secret", remedy)),
                        Optional.ofNullable(request.mutualSecret()).map(Secret::of));
        Optional<String> problem = secrets.problem();
        if (problem.isPresent()) {
            throw ControlException.invalid(problem.get());
        }
        ClusterKeys shared = keys.shared();
        refuseReversed(name, secrets, shared);
        SealedChap sealed = SealedChap.of(shared, name, secrets);
        var lockouts = new Lockouts(control);
        if (lockouts.hasVolumesToLose(name)) {
            lockouts.checkSecrets(name, before -> before.with(sealed), force);
        }
        control.submit(new HostCommand.SealChap(name, sealed));
        return hosts.show(name);
    }

    /** The error does not name the other host, because that would help to guess secrets. */
    private void refuseReversed(String name, ChapSecrets secrets, ClusterKeys shared) {
        for (HostRecord other : control.newest().hosts().values()) {
            if (!other.name().equals(name)
                    && other.chap(shared).filter(secrets::isReversedIn).isPresent()) {
                throw ControlException.invalid(
                        "one of the secrets authenticates the opposite direction for another"
                                + " host: no secret may be used both by a host and by the target",
                        "choose another secret");
            }
        }
    }

    public Schemas.Host removeChap(String host, boolean force) {
        String name = InitiatorName.parse(host);
        new Lockouts(control)
                .checkSecrets(name, before -> before.withClear(Optional.empty()), force);
        control.submit(new HostCommand.SetChap(name, Optional.empty()));
        return hosts.show(name);
    }

    public Schemas.Host setDhchap(String host, Schemas.HostDhchap request, boolean force) {
        NvmeKey key = parse(NvmeKey.Kind.DHCHAP, "secret", request.secret());
        Optional<NvmeKey> controller =
                Optional.ofNullable(request.controllerSecret())
                        .map(text -> parse(NvmeKey.Kind.DHCHAP, "controllerSecret", text));
        if (controller.filter(other -> other.bytes().equals(key.bytes())).isPresent()) {
            throw ControlException.invalid(
                    "the host's key and the controller's are the same", "generate two keys");
        }
        SealedNvmeKeys sealed =
                seal(host, new NvmeKeys(Optional.of(key), controller, Optional.empty()));
        return changeNvmeKeys(host, before -> before.withDhchapOf(sealed), force);
    }

    public Schemas.Host removeDhchap(String host, boolean force) {
        return changeNvmeKeys(host, before -> before.withDhchapOf(SealedNvmeKeys.NONE), force);
    }

    public Schemas.Host setTls(String host, Schemas.HostTls request, boolean force) {
        NvmeKey key = parse(NvmeKey.Kind.TLS, "secret", request.secret());
        SealedNvmeKeys sealed =
                seal(host, new NvmeKeys(Optional.empty(), Optional.empty(), Optional.of(key)));
        return changeNvmeKeys(host, before -> before.withTlsOf(sealed), force);
    }

    public Schemas.Host removeTls(String host, boolean force) {
        return changeNvmeKeys(host, before -> before.withTlsOf(SealedNvmeKeys.NONE), force);
    }

    private static NvmeKey parse(NvmeKey.Kind kind, String field, @Nullable String text) {
        String key =
                ControlException.required(
                        text, field, "give the host's key, or DELETE to remove it");
        try {
            return NvmeKey.parse(kind, key);
        } catch (NvmeKey.InvalidException e) {
            throw ControlException.invalid("'" + field + "': " + e.getMessage());
        }
    }

    private SealedNvmeKeys seal(String host, NvmeKeys clear) {
        return SealedNvmeKeys.of(keys.shared(), InitiatorName.parse(host), clear);
    }

    private Schemas.Host changeNvmeKeys(
            String host, UnaryOperator<SealedNvmeKeys> change, boolean force) {
        String name = InitiatorName.parse(host);
        SealedNvmeKeys before =
                control.current().hosts().getOrDefault(name, new HostRecord(name)).nvme();
        SealedNvmeKeys after = change.apply(before);
        new Lockouts(control).checkSecrets(name, known -> known.with(after), force);
        control.submit(new HostCommand.SetNvmeKeys(name, before, after));
        return hosts.show(name);
    }
}
