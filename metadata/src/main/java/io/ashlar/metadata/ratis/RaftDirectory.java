package io.ashlar.metadata.ratis;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.wire.IdentityCodec;
import io.ashlar.metadata.wire.IdentityCodec.Identity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's directory may be used, before Ratis sees it. Ratis formats a missing
 * log, and a voter with a formatted log could vote twice in a term, so nothing is formatted unless
 * the directory is empty and the operator said that the cluster is new, or the node does not vote
 * yet.
 *
 * <pre>
 * identity             whose directory it is, see IdentityCodec
 * lock                 held while a process uses the directory
 * raft/&lt;cluster id&gt;/   Ratis's log, vote and snapshots
 * removed/             where Ratis moves groups that it leaves
 * </pre>
 */
final class RaftDirectory implements AutoCloseable {
    /** How to use the directory. */
    enum Use {
        /** It is ours and has a log. */
        RECOVER,
        /** It is empty, and the node one of the first voters. */
        FORMAT_AS_VOTER,
        /** It is empty, and the node waits for the voters to add it. */
        FORMAT_TO_JOIN
    }

    private static final String IDENTITY_FILE = "identity";
    private static final long IDENTITY_FILE_BYTES_MAX = 4096;

    private final EngineConfig config;
    private final Path identityFile;
    private @Nullable FileChannel lock;

    RaftDirectory(EngineConfig config) {
        this.config = config;
        this.identityFile = config.directory().resolve(IDENTITY_FILE);
    }

    Path raft() {
        return config.directory().resolve("raft");
    }

    Path removed() {
        return config.directory().resolve("removed");
    }

    Path group() {
        return raft().resolve(config.clusterId().toString());
    }

    /** Where Ratis keeps log and vote. */
    Path current() {
        return group().resolve("current");
    }

    /**
     * Locks the directory and inspects it.
     *
     * @throws EngineException if it must not be used; the message says what to do
     */
    Use open() throws IOException {
        Files.createDirectories(raft());
        lock();
        boolean hasLog = Files.exists(current().resolve("raft-meta"));
        boolean isVoter = config.voters().stream().anyMatch(v -> v.node().equals(config.node()));
        if (Files.exists(identityFile)) {
            Identity identity = readIdentity(identityFile);
            checkOwner(identity);
            if (hasLog) {
                return Use.RECOVER;
            }
            if (identity.isInUse()) {
                throw new EngineException.LostLog(lost(config, "has lost its log"));
            }
            // The first start was interrupted before the node joined.
        } else if (!list(raft()).isEmpty()) {
            throw new EngineException.LostLog(
                    "metadata directory "
                            + config.directory()
                            + " holds a log but not its identity file; restore the file, or run 'ashlar node rejoin'");
        }
        if (!isVoter) {
            return Use.FORMAT_TO_JOIN;
        }
        if (!config.bootstrap()) {
            throw new EngineException.LostLog(lost(config, "is empty"));
        }
        return Use.FORMAT_AS_VOTER;
    }

    /** Durably records the directory's owner, before anything else is written there. */
    void claim(Use use) throws IOException {
        writeIdentity(use == Use.RECOVER);
    }

    /**
     * Makes what Ratis has formatted durable, and notes that from now on a missing log is a loss.
     */
    void confirm() throws IOException {
        for (Path directory : List.of(current(), group(), raft())) {
            ReceivedSnapshots.Disk.REAL.sync(directory);
        }
        writeIdentity(true);
    }

    private void writeIdentity(boolean isInUse) throws IOException {
        ByteBuf out = Unpooled.buffer(64);
        IdentityCodec.write(
                out, new Identity(config.clusterId(), config.node(), config.bootId(), isInUse));
        Path temporary = config.directory().resolve("identity.tmp");
        try (FileChannel channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer bytes = out.nioBuffer();
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(
                temporary,
                identityFile,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        ReceivedSnapshots.Disk.REAL.sync(config.directory());
    }

    /** Before anything is read: the tail of a log that another process writes looks torn. */
    private void lock() throws IOException {
        FileChannel channel =
                FileChannel.open(
                        config.directory().resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                lock = channel;
                return;
            }
            channel.close();
        } catch (OverlappingFileLockException e) {
            // Held within this process. The channel stays open: closing it would release that lock.
        }
        throw new EngineException(
                "metadata directory "
                        + config.directory()
                        + " is in use by another process; stop that one first");
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        FileChannel channel = lock;
        if (channel != null) {
            channel.close();
        }
    }

    private void checkOwner(Identity identity) {
        if (!identity.clusterId().equals(config.clusterId())) {
            throw new EngineException(
                    "metadata directory "
                            + config.directory()
                            + " belongs to cluster "
                            + identity.clusterId()
                            + ", and this node is configured for "
                            + config.clusterId()
                            + "; correct the cluster id, or give the node another directory");
        }
        if (!identity.node().equals(config.node())) {
            throw new EngineException(
                    "metadata directory "
                            + config.directory()
                            + " belongs to "
                            + identity.node()
                            + ", and this is "
                            + config.node()
                            + "; correct the node id, or give the node its own directory");
        }
    }

    static String lost(EngineConfig config, String what) {
        return "metadata directory "
                + config.directory()
                + " of voter "
                + config.node()
                + " "
                + what
                + ". A voter without its log could vote twice, so it does not start. If the"
                + " cluster is new, start it with bootstrap; otherwise run 'ashlar node rejoin', and start it again";
    }

    /** Empty if there is none that can be read; {@link #open} says why. */
    static Optional<Identity> identityOf(Path directory) {
        try {
            return Optional.of(readIdentity(directory.resolve(IDENTITY_FILE)));
        } catch (IOException | EngineException _) {
            return Optional.empty();
        }
    }

    private static Identity readIdentity(Path identityFile) throws IOException {
        if (Files.size(identityFile) > IDENTITY_FILE_BYTES_MAX) {
            throw new EngineException(identityFile + " is no identity file; restore it");
        }
        try {
            return IdentityCodec.read(Unpooled.wrappedBuffer(Files.readAllBytes(identityFile)));
        } catch (WireFormatException e) {
            throw new EngineException(identityFile + ": " + e.getMessage(), e);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
