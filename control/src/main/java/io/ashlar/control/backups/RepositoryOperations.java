package io.ashlar.control.backups;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Deletion;
import io.ashlar.backup.Futures;
import io.ashlar.backup.Repository;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Peers;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Requests about backup repositories. */
public record RepositoryOperations(
        ControlAccess control,
        NodeId self,
        Peers peers,
        KeyOperations keys,
        Repositories repositories) {

    private static final int SECRET_MAX = 512;

    /** A series would mistake the directories of a nested repository for its own objects. */
    private static final Pattern INSIDE_SERIES =
            Pattern.compile("(?i)/series/(.*/)?\\p{XDigit}{8}-[\\p{XDigit}-]{27}(/|$)");

    public List<Schemas.BackupRepository> list() {
        return control.current().backups().repositories().values().stream()
                .map(repository -> view(repository, null))
                .toList();
    }

    private static Schemas.BackupRepository view(
            BackupRepository repository, @Nullable Boolean isCreated) {
        BackupRepository.Options options = repository.options();
        return new Schemas.BackupRepository(
                repository.name(),
                repository.url(),
                orNull(repository.endpoint()),
                orNull(repository.region()),
                orNull(repository.accessKeyId()),
                options.usesCredentialChain() ? true : null,
                options.usesVirtualHost() ? true : null,
                isCreated,
                options.objectLockSeconds() == 0 ? null : options.objectLockSeconds(),
                options.asOfMillis() == 0 ? null : Timestamps.of(options.asOfMillis()));
    }

    public void delete(String name) {
        control.submit(new BackupCommand.DeleteBackupRepository(name));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    /** Opens the repository first. Only a new name, or an explicit request, creates one. */
    public Schemas.BackupRepository set(String name, Schemas.SetBackupRepository request) {
        ControlState state = control.current();
        BackupRepository former = state.backups().repositories().get(name);
        long formerLockSeconds = former == null ? 0 : former.options().objectLockSeconds();
        Repositories.Access access = access(request, formerLockSeconds);
        boolean isNewUrl = former == null || !former.url().equals(access.location().url());
        if (isNewUrl && INSIDE_SERIES.matcher(access.location().url()).find()) {
            throw ControlException.invalid(
                    access.location().url() + " is inside another repository",
                    "choose a separate location");
        }
        if (access.location().options().objectLockSeconds()
                > Math.max(formerLockSeconds, state.locks().settings().lockSecondsMax())) {
            throw ControlException.invalid(
                    "the object lock period exceeds the cluster's maximum lock duration",
                    "choose a shorter one, or raise 'ashlar lock set --max'");
        }
        if (former != null
                && !repositories
                        .access(former)
                        .key()
                        .fingerprint()
                        .equals(access.key().fingerprint())) {
            throw ControlException.conflict(
                    "exists",
                    "repository " + name + " exists, and has another key",
                    "give its key file, or choose another name");
        }
        BackupRepository repository = access.seal(name, keys.shared());
        Command command =
                new BackupCommand.SetBackupRepository(
                        repository, Optional.ofNullable(former).map(BackupRepository::secrets));
        control.check(command);
        boolean mayCreate = former == null || Boolean.TRUE.equals(request.create());
        Boolean isCreated =
                ChangeRequest.isCurrentDryRun()
                        ? null
                        : repositories.call(repository.url(), () -> open(name, access, mayCreate));
        control.submit(command);
        return view(repository, isCreated);
    }

    /** Returns whether it has created the repository. */
    private boolean open(String name, Repositories.Access access, boolean mayCreate) {
        ObjectStore store = repositories.store(access.location());
        try (store) {
            store.checkLocks();
            if (!mayCreate && !Repository.existsIn(store)) {
                throw StorageException.invalid(
                        "repository "
                                + name
                                + " exists, but "
                                + access.location().url()
                                + " has no repository",
                        "correct the URL or mount its file system, or add --create for a new, empty one");
            }
        }
        try (Repository repository =
                Repository.openOrCreate(repositories.store(access.location()), access.key())) {
            return repository.isNew();
        }
    }

    /**
     * @param formerLockSeconds stays unless the request has another, so that new credentials do not
     *     end the locks
     */
    private static Repositories.Access access(
            Schemas.SetBackupRepository request, long formerLockSeconds) {
        RepositoryKey key =
                RepositoryKey.parse(ControlException.required(request.keySecret(), "keySecret"))
                        .orElseThrow(() ->
                                ControlException.invalid(
                                        "this is not the key of a backup repository",
                                        "give the key file that 'ashlar backup repository add' has written"));
        String secret = Objects.requireNonNullElse(request.secretAccessKey(), "");
        if (secret.length() > SECRET_MAX) {
            throw ControlException.invalid(
                    "the secret access key is too long",
                    "give up to " + SECRET_MAX + " characters");
        }
        var location =
                new StoreLocation(
                        ControlException.required(request.url(), "url"),
                        Objects.requireNonNullElse(request.endpoint(), ""),
                        Objects.requireNonNullElse(request.region(), ""),
                        Objects.requireNonNullElse(request.accessKeyId(), ""),
                        Secret.of(secret),
                        Objects.requireNonNullElse(request.caCertificates(), ""),
                        new StoreLocation.Options(
                                Secret.of(
                                        Objects.requireNonNullElse(
                                                request.secretSessionToken(), "")),
                                Boolean.TRUE.equals(request.credentialChain()),
                                Boolean.TRUE.equals(request.virtualHost()),
                                Objects.requireNonNullElse(
                                        request.objectLockSeconds(), formerLockSeconds),
                                request.asOf() == null
                                        ? 0
                                        : Timestamps.parse(request.asOf(), "asOf")));
        return new Repositories.Access(location, key);
    }

    public List<Schemas.RepositoryCheck> checkAll(String name) {
        ControlState state = control.current();
        Repositories.named(state, name);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Schemas.RepositoryCheck>> checks = new ArrayList<>();
            for (NodeRecord node : state.servers()) {
                checks.add(
                        threads.submit(
                                () -> node.id().equals(self) ? check(name) : check(node, name)));
            }
            return checks.stream().map(Futures::await).toList();
        }
    }

    private Schemas.RepositoryCheck check(NodeRecord node, String name) {
        try {
            return peers.checkRepository(node, name);
        } catch (ControlException e) {
            return new Schemas.RepositoryCheck(node.id().value(), e.getMessage(), null, null);
        }
    }

    public Schemas.RepositoryCheck check(String name) {
        int node = self.value();
        try {
            BackupRepository named = Repositories.named(control.current(), name);
            boolean isReadOnly = named.options().asOfMillis() != 0;
            Deletion deletion =
                    repositories.with(
                            named, open -> isReadOnly ? Deletion.DENIED : open.checkWritable(node));
            return new Schemas.RepositoryCheck(
                    node,
                    null,
                    deletion != Deletion.DENIED,
                    deletion == Deletion.HIDDEN ? true : null);
        } catch (StorageException e) {
            return new Schemas.RepositoryCheck(node, e.getMessage(), null, null);
        }
    }
}
