package io.ashlar.control.access;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.StreamKey;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.data.Payload;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and rotates cluster keys, and wraps and unwraps stream keys. */
public record KeyOperations(
        ControlAccess control,
        ClusterOperations cluster,
        NodeId self,
        Supplier<LocalKeys> localKeys) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyOperations.class);

    /** Further passes catch secrets that were encrypted with an older key during the rotation. */
    private static final int PASSES_MAX = 5;

    /** The id of the cluster key of each stored secret, by the kind of secret. */
    private record Uses(
            List<String> hosts,
            List<String> volumes,
            List<String> repositories,
            List<String> peers,
            List<String> channels,
            List<String> clientSecret) {
        static Uses in(ControlState state) {
            var channels = state.administration().channels().values();
            var repositories = state.backups().repositories().values();
            return new Uses(
                    texts(state.hosts().values().stream().flatMap(h -> h.clusterKeys().stream())),
                    keysOf(state.volumes().values().stream().flatMap(v -> v.key().stream())),
                    keysOf(repositories.stream().map(BackupRepository::secrets)),
                    texts(state.mirrors().tokenKeys().values().stream()),
                    keysOf(channels.stream().map(NotificationChannel::settings)),
                    keysOf(state.access().clientSecret().stream()));
        }

        private static List<String> keysOf(Stream<Sealed> secrets) {
            return texts(secrets.map(Sealed::key));
        }

        List<String> all() {
            return Stream.of(hosts, volumes, repositories, peers, channels, clientSecret)
                    .flatMap(List::stream)
                    .toList();
        }
    }

    private static List<String> texts(Stream<KeyId> ids) {
        return ids.map(KeyId::toString).toList();
    }

    /** The keys that are in use or present on any node; this node's newest key is last. */
    public List<Schemas.Key> list() {
        ControlState state = control.current();
        Map<NodeId, Schemas.Local> answers = cluster.answers(state);
        Uses uses = Uses.in(state);
        Set<String> ids = new LinkedHashSet<>(uses.all());
        answers.values().forEach(answer -> ids.addAll(ids(answer)));
        // This node's keys come last, in the order of its file.
        List<String> own = texts(localKeys.get().keys().ids().stream());
        own.forEach(ids::remove);
        ids.addAll(own);
        return ids.stream().map(id -> view(id, uses, answers)).toList();
    }

    private static Schemas.Key view(String id, Uses uses, Map<NodeId, Schemas.Local> answers) {
        return new Schemas.Key(
                id,
                answers.entrySet().stream()
                        .filter(answer -> ids(answer.getValue()).contains(id))
                        .map(answer -> answer.getKey().value())
                        .toList(),
                Collections.frequency(uses.volumes, id),
                Collections.frequency(uses.hosts, id),
                Collections.frequency(uses.repositories, id),
                Collections.frequency(uses.peers, id),
                Collections.frequency(uses.channels, id),
                Collections.frequency(uses.clientSecret, id));
    }

    private static Optional<KeyId> keyOf(HostRecord host) {
        return host.sealed().map(SealedChap::initiator).map(Sealed::key);
    }

    static List<String> ids(Schemas.Local answer) {
        return answer.keys() == null ? List.of() : answer.keys().ids();
    }

    /** The keys that this node and every reachable server have, so that all of them can decrypt. */
    public ClusterKeys shared() {
        LocalKeys own = localKeys.get();
        if (own.keys().ids().isEmpty()) {
            throw noKey(own);
        }
        List<KeyId> shared = new ArrayList<>(own.keys().ids());
        ControlState state = control.current();
        cluster.answers(state)
                .forEach((node, answer) -> {
                    shared.removeIf(
                            id -> !state.isWitness(node) && !ids(answer).contains(id.toString()));
                    if (shared.isEmpty()) {
                        throw lacks(node, own.keys().ids().getLast().toString());
                    }
                });
        return own.keys().only(shared);
    }

    private ControlException noKey(LocalKeys own) {
        if (control.newest().isWitness(self)) {
            return ControlException.ofWitness();
        }
        return ControlException.conflict(
                "no_key",
                "this node has no cluster key, which is required to store secrets"
                        + own.problem().map(problem -> " (" + problem + ")").orElse(""),
                "make a key file with 'ashlar key create', copy it to every node, and name it as"
                        + " 'keyFile' in their configurations");
    }

    private static ControlException lacks(NodeId node, String key) {
        return ControlException.conflict(
                "key_missing",
                "node " + node.value() + " lacks cluster key " + key,
                "copy the key file to the path in its 'keyFile'; it reloads the file"
                        + " automatically");
    }

    /** Creates the key for an encrypted stream; other nodes can unwrap it too. */
    public Schemas.StreamKey makeStreamKey() {
        String project = ProjectContext.project();
        return view(
                project.isEmpty()
                        ? StreamKey.create(shared())
                        : StreamKey.of(shared(), ProjectStreamKeys.newKey(project)));
    }

    /** Unwraps the key of an encrypted stream for its reader. */
    public Schemas.StreamKey openStreamKey(Schemas.OpenStreamKey request, Caller caller) {
        Sealed sealed = sealed(request);
        ClusterKeys own = localKeys.get().keys();
        if (!own.ids().contains(sealed.key())) {
            throw ControlException.conflict(
                    "key_missing",
                    "the stream is encrypted with cluster key "
                            + sealed.key()
                            + ", which this node lacks",
                    "add its line to the key file of every node, above the existing lines; nodes"
                            + " reload the file automatically");
        }
        Secret key =
                StreamKey.open(own, sealed)
                        .orElseThrow(() ->
                                ControlException.invalid(
                                        "this is not a stream key wrapped with cluster key "
                                                + sealed.key(),
                                        "the stream is corrupt; export it again"));
        if (!caller.project().isEmpty() && !ProjectStreamKeys.belongsTo(key, caller.project())) {
            throw ControlException.forbidden(
                    "the stream was not exported with a token of project " + caller.project(),
                    "ask an administrator to import it");
        }
        LOG.info("the key of a sealed stream was opened for {}", caller);
        return view(new StreamKey(key, sealed));
    }

    private static Sealed sealed(Schemas.OpenStreamKey request) {
        try {
            String box = request.sealed() == null ? "" : request.sealed();
            return new Sealed(
                    new KeyId(Long.parseUnsignedLong(String.valueOf(request.key()), 16)),
                    Payload.of(Base64.getDecoder().decode(box)));
        } catch (IllegalArgumentException e) {
            throw ControlException.invalid(
                    "'key' or 'sealed' is missing or invalid",
                    "give both as the stream's header has them");
        }
    }

    private static Schemas.StreamKey view(StreamKey key) {
        return new Schemas.StreamKey(
                key.sealed().key().toString(),
                Base64.getEncoder().encodeToString(key.sealed().box().toByteArray()),
                Base64.getEncoder().encodeToString(key.key().reveal()));
    }

    /** Re-encrypts the control state's secrets with the newest key. Exports keep their keys. */
    public Schemas.KeysRotated rotate() {
        LocalKeys own = localKeys.get();
        KeyId newest = own.keys().newest().orElseThrow(() -> noKey(own));
        ControlState state = control.current();
        Map<NodeId, Schemas.Local> answers = cluster.answers(state);
        List<String> known = texts(own.keys().ids().stream());
        for (NodeRecord node : state.servers()) {
            Schemas.Local answer = answers.get(node.id());
            if (answer == null) {
                throw ControlException.unavailable(
                        "node_silent",
                        "node "
                                + node.id().value()
                                + " does not answer, so it may lack cluster key "
                                + newest,
                        "start it, or remove it with 'ashlar node remove'");
            }
            List<String> theirs = ids(answer);
            if (!theirs.contains(newest.toString())) {
                throw lacks(node.id(), newest.toString());
            }
            if (!known.contains(theirs.getLast())) {
                throw lacks(self, theirs.getLast());
            }
        }
        int volumes = 0;
        int hosts = 0;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            int before = volumes + hosts;
            volumes += rotateVolumes(control.current(), own.keys(), newest);
            hosts += rotateHosts(control.current(), own.keys(), newest);
            int resealed = rotateOthers(control.current(), own.keys(), newest);
            if (volumes + hosts == before && resealed == 0) {
                break;
            }
        }
        return new Schemas.KeysRotated(newest.toString(), volumes, hosts);
    }

    private int rotateVolumes(ControlState state, ClusterKeys keys, KeyId newest) {
        int changed = 0;
        for (VolumeRecord volume : state.volumes().values()) {
            Optional<Sealed> old = volume.key().filter(key -> !key.key().equals(newest));
            if (old.isPresent()) {
                String what = "the key of volume " + volume.name();
                Sealed key =
                        VolumeKey.reseal(keys, old.get())
                                .orElseThrow(() -> unreadable(what, old.map(Sealed::key)));
                var command = new VolumeCommand.ResealVolumeKey(volume.id(), old.get(), key);
                changed += submit(command) ? 1 : 0;
            }
        }
        return changed;
    }

    /**
     * A secret that is encrypted for one purpose.
     *
     * @param what names it in an error
     * @param replacement the command that stores it, once it is encrypted again
     */
    private record Stored(
            String what, String purpose, Sealed sealed, Function<Sealed, Command> replacement) {
        static Stored of(BackupRepository repository) {
            Optional<Sealed> old = Optional.of(repository.secrets());
            return new Stored(
                    "the secrets of repository " + repository.name(),
                    BackupRepository.purpose(repository.name()),
                    repository.secrets(),
                    next -> new BackupCommand.SetBackupRepository(repository.with(next), old));
        }

        static Stored of(MirrorPeer peer, MirrorPeer.Link link) {
            Optional<MirrorPeer> old = Optional.of(peer);
            return new Stored(
                    "the token of peer " + peer.name(),
                    MirrorPeer.purpose(peer.name()),
                    link.token(),
                    next -> new MirrorCommand.SetMirrorPeer(peer.with(link.with(next)), old));
        }

        static Stored of(NotificationChannel channel) {
            String name = channel.name();
            Optional<Sealed> old = Optional.of(channel.settings());
            return new Stored(
                    "the settings of channel " + name,
                    NotificationChannel.purpose(name),
                    channel.settings(),
                    next ->
                            new HealthCommand.SetChannel(
                                    name, old, Optional.of(channel.with(next))));
        }

        static Stored of(SsoSettings sso, Sealed secret) {
            return new Stored(
                    "the client secret",
                    sso.secretPurpose(),
                    secret,
                    next -> new AccessCommand.ResealClientSecret(secret, next));
        }
    }

    /** Returns how many secrets other than those of volumes and hosts had another key. */
    private int rotateOthers(ControlState state, ClusterKeys keys, KeyId newest) {
        List<Stored> secrets = new ArrayList<>();
        state.backups().repositories().values().forEach(each -> secrets.add(Stored.of(each)));
        for (MirrorPeer peer : state.mirrors().peers().values()) {
            peer.link().ifPresent(link -> secrets.add(Stored.of(peer, link)));
        }
        state.administration().channels().values().forEach(each -> secrets.add(Stored.of(each)));
        state.access()
                .clientSecret()
                .ifPresent(
                        each -> secrets.add(Stored.of(state.access().sso().orElseThrow(), each)));
        secrets.removeIf(secret -> secret.sealed.key().equals(newest));
        for (Stored secret : secrets) {
            byte[] clear = open(keys, secret.what, secret.purpose, secret.sealed);
            submit(secret.replacement.apply(keys.seal(secret.purpose, clear)));
        }
        return secrets.size();
    }

    /**
     * @param what names the secret in an error
     */
    static byte[] open(ClusterKeys keys, String what, String purpose, Sealed secret) {
        return keys.open(purpose, secret)
                .orElseThrow(() -> unreadable(what, Optional.of(secret.key())));
    }

    private int rotateHosts(ControlState state, ClusterKeys keys, KeyId newest) {
        int changed = 0;
        for (HostRecord host : state.hosts().values()) {
            boolean hasChapChanged = rotateChap(host, keys, newest);
            boolean hasNvmeChanged = rotateNvmeKeys(host, keys, newest);
            changed += hasChapChanged || hasNvmeChanged ? 1 : 0;
        }
        return changed;
    }

    private boolean rotateChap(HostRecord host, ClusterKeys keys, KeyId newest) {
        if (!host.hasSecrets() || keyOf(host).filter(newest::equals).isPresent()) {
            return false;
        }
        var secrets = host.chap(keys).orElseThrow();
        if (secrets.equals(io.ashlar.common.crypt.ChapSecrets.UNREADABLE)) {
            throw unreadable("the secrets of host " + host.name(), keyOf(host));
        }
        SealedChap chap = SealedChap.of(keys, host.name(), secrets);
        return submit(new HostCommand.ResealChap(host.name(), host.sealed(), chap));
    }

    private boolean rotateNvmeKeys(HostRecord host, ClusterKeys keys, KeyId newest) {
        List<KeyId> used = host.nvme().all().stream().map(Sealed::key).toList();
        if (used.stream().allMatch(newest::equals)) {
            return false;
        }
        NvmeKeys clear = host.nvme().open(keys, host.name());
        if (clear.equals(NvmeKeys.UNREADABLE)) {
            throw unreadable(
                    "the NVMe keys of host " + host.name(),
                    used.stream().filter(id -> !keys.ids().contains(id)).findFirst());
        }
        SealedNvmeKeys sealed = SealedNvmeKeys.of(keys, host.name(), clear);
        return submit(new HostCommand.SetNvmeKeys(host.name(), host.nvme(), sealed));
    }

    private static ControlException unreadable(String what, Optional<KeyId> key) {
        return ControlException.conflict(
                "key_missing",
                what
                        + " cannot be decrypted: this node lacks cluster key "
                        + key.map(KeyId::toString).orElse("?"),
                "put that key back into its key file, or ask a node that has it");
    }

    /**
     * Returns false if the secret was changed or deleted concurrently. The command is not a step of
     * the request, because a retry would have different steps.
     */
    private boolean submit(Command command) {
        try {
            if (ChangeRequest.isCurrentDryRun()) {
                control.submit(command);
            } else {
                control.submitPlain(command);
            }
            return true;
        } catch (ControlException e) {
            if (e.is(ControlException.Kind.CONFLICT) || e.is(ControlException.Kind.NOT_FOUND)) {
                return false;
            }
            throw e;
        }
    }
}
