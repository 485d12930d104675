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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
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

    /** The keys that are in use or present on any node; this node's newest key is last. */
    public List<Schemas.Key> list() {
        ControlState state = control.current();
        Map<NodeId, Schemas.Local> answers = cluster.answers(state);
        Set<String> ids = new LinkedHashSet<>();
        state.hosts()
                .values()
                .forEach(host -> host.clusterKeys().forEach(id -> ids.add(id.toString())));
        state.volumes()
                .values()
                .forEach(volume -> volume.key().ifPresent(key -> ids.add(key.key().toString())));
        state.backups()
                .repositories()
                .values()
                .forEach(each -> ids.add(each.secrets().key().toString()));
        state.mirrors().tokenKeys().values().forEach(key -> ids.add(key.toString()));
        state.administration()
                .channels()
                .values()
                .forEach(channel -> ids.add(channel.settings().key().toString()));
        state.access().clientSecret().ifPresent(secret -> ids.add(secret.key().toString()));
        answers.values().forEach(answer -> ids.addAll(ids(answer)));
        // This node's keys come last, in the order of its file.
        List<String> own = localKeys.get().keys().ids().stream().map(KeyId::toString).toList();
        own.forEach(ids::remove);
        ids.addAll(own);
        return ids.stream().map(id -> view(id, state, answers)).toList();
    }

    private static Schemas.Key view(
            String id, ControlState state, Map<NodeId, Schemas.Local> answers) {
        return new Schemas.Key(
                id,
                answers.entrySet().stream()
                        .filter(answer -> ids(answer.getValue()).contains(id))
                        .map(answer -> answer.getKey().value())
                        .toList(),
                (int)
                        state.volumes().values().stream()
                                .flatMap(volume -> volume.key().stream())
                                .filter(key -> key.key().toString().equals(id))
                                .count(),
                (int)
                        state.hosts().values().stream()
                                .flatMap(host -> host.clusterKeys().stream())
                                .filter(key -> key.toString().equals(id))
                                .count(),
                (int)
                        state.backups().repositories().values().stream()
                                .filter(each -> each.secrets().key().toString().equals(id))
                                .count(),
                (int)
                        state.mirrors().tokenKeys().values().stream()
                                .filter(key -> key.toString().equals(id))
                                .count(),
                (int)
                        state.administration().channels().values().stream()
                                .filter(channel -> channel.settings().key().toString().equals(id))
                                .count(),
                (int)
                        state
                                .access()
                                .clientSecret()
                                .filter(secret -> secret.key().toString().equals(id))
                                .stream()
                                .count());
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

    /**
     * Re-encrypts all secrets with the newest key, so that older keys can be removed from the
     * files.
     */
    public Schemas.KeysRotated rotate() {
        LocalKeys own = localKeys.get();
        KeyId newest = own.keys().newest().orElseThrow(() -> noKey(own));
        ControlState state = control.current();
        Map<NodeId, Schemas.Local> answers = cluster.answers(state);
        List<String> known = own.keys().ids().stream().map(KeyId::toString).toList();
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
            int resealed =
                    rotateRepositories(control.current(), own.keys(), newest)
                            + rotatePeers(control.current(), own.keys(), newest)
                            + rotateChannels(control.current(), own.keys(), newest)
                            + rotateClientSecret(control.current(), own.keys(), newest);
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
                Sealed key =
                        VolumeKey.reseal(keys, old.get())
                                .orElseThrow(() ->
                                        unreadable(
                                                "the key of volume " + volume.name(),
                                                old.map(Sealed::key)));
                changed +=
                        submit(new VolumeCommand.ResealVolumeKey(volume.id(), old.get(), key))
                                ? 1
                                : 0;
            }
        }
        return changed;
    }

    /** Returns how many repositories had another key. */
    private int rotateRepositories(ControlState state, ClusterKeys keys, KeyId newest) {
        int found = 0;
        for (BackupRepository repository : state.backups().repositories().values()) {
            Sealed old = repository.secrets();
            if (!old.key().equals(newest)) {
                String purpose = BackupRepository.purpose(repository.name());
                byte[] secrets =
                        keys.open(purpose, old)
                                .orElseThrow(() ->
                                        unreadable(
                                                "the secrets of repository " + repository.name(),
                                                Optional.of(old.key())));
                submit(
                        new BackupCommand.SetBackupRepository(
                                repository.with(keys.seal(purpose, secrets)), Optional.of(old)));
                found++;
            }
        }
        return found;
    }

    /** Returns how many mirror peers had another key. */
    private int rotatePeers(ControlState state, ClusterKeys keys, KeyId newest) {
        int found = 0;
        for (MirrorPeer peer : state.mirrors().peers().values()) {
            MirrorPeer.Link link = peer.link().orElse(null);
            if (link != null && !link.token().key().equals(newest)) {
                String purpose = MirrorPeer.purpose(peer.name());
                byte[] token =
                        keys.open(purpose, link.token())
                                .orElseThrow(() ->
                                        unreadable(
                                                "the token of peer " + peer.name(),
                                                Optional.of(link.token().key())));
                submit(
                        new MirrorCommand.SetMirrorPeer(
                                peer.with(link.with(keys.seal(purpose, token))),
                                Optional.of(peer)));
                found++;
            }
        }
        return found;
    }

    /** Returns how many notification channels had another key. */
    private int rotateChannels(ControlState state, ClusterKeys keys, KeyId newest) {
        int found = 0;
        for (NotificationChannel channel : state.administration().channels().values()) {
            Sealed old = channel.settings();
            if (!old.key().equals(newest)) {
                String purpose = NotificationChannel.purpose(channel.name());
                byte[] settings =
                        keys.open(purpose, old)
                                .orElseThrow(() ->
                                        unreadable(
                                                "the settings of channel " + channel.name(),
                                                Optional.of(old.key())));
                submit(
                        new HealthCommand.SetChannel(
                                channel.name(),
                                Optional.of(old),
                                Optional.of(channel.with(keys.seal(purpose, settings)))));
                found++;
            }
        }
        return found;
    }

    /** Returns 1 if the client secret of single sign-on had another key. */
    private int rotateClientSecret(ControlState state, ClusterKeys keys, KeyId newest) {
        Sealed old = state.access().clientSecret().orElse(null);
        if (old == null || old.key().equals(newest)) {
            return 0;
        }
        String purpose = state.access().sso().orElseThrow().secretPurpose();
        byte[] secret =
                keys.open(purpose, old)
                        .orElseThrow(() -> unreadable("the client secret", Optional.of(old.key())));
        submit(new AccessCommand.ResealClientSecret(old, keys.seal(purpose, secret)));
        return 1;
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

    static ControlException unreadable(String what, Optional<KeyId> key) {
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
