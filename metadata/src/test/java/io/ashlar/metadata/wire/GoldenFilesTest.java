package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.IdentityCodec.Identity;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Protects upgrades: a changed layout needs a new version, and a reader for the old one. With
 * {@code -Dgolden.update=true} the files are written anew.
 */
class GoldenFilesTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final UUID SESSION = new UUID(0xA1, 0xB2);

    /** A file of commands: of each kind that came after the file before, below {@code end}. */
    private record Written(String name, int end) {}

    /** Kinds of commands are only added: what was written first stays as it was. */
    private static final List<Written> COMMANDS =
            List.of(
                    new Written("entry-v1", 25),
                    new Written("entry-v1-chap", 26),
                    new Written("entry-v1-reservations", 27),
                    new Written("entry-v1-growth", 28),
                    new Written("entry-v1-host-groups", 34),
                    new Written("entry-v1-requests", 41),
                    new Written("entry-v1-snapshots", 46),
                    new Written("entry-v1-qos", 48),
                    new Written("entry-v1-schedules", 52),
                    new Written("entry-v1-copy-points", 54),
                    new Written("entry-v1-format", 55),
                    new Written("entry-v1-imports", 59),
                    new Written("entry-v1-keys", 63),
                    new Written("entry-v1-shrink", 64),
                    new Written("entry-v1-sealed-copy-points", 65),
                    new Written("entry-v1-durability", 67),
                    new Written("entry-v1-pool-moves", 70),
                    new Written("entry-v1-compression", 72),
                    new Written("entry-v1-deleted-pools", 73),
                    new Written("entry-v1-hardening", 74),
                    new Written("entry-v1-aged-trash", 75),
                    new Written("entry-v1-snapshot-parts", 76),
                    new Written("entry-v1-every-host", 78),
                    new Written("entry-v1-returned-nodes", 79),
                    new Written("entry-v1-nqns", 80),
                    new Written("entry-v1-assigned-luns", 81),
                    new Written("entry-v1-access", 86),
                    new Written("entry-v1-nvme-keys", 88),
                    new Written("entry-v1-mutes", 89),
                    new Written("entry-v1-upgrades", 91),
                    new Written("entry-v1-recovery", 93));

    @Test
    void commandsAreWrittenAsTheyWere() throws IOException {
        List<Envelope> envelopes = new ArrayList<>();
        for (Command command : Samples.oneOfEach()) {
            envelopes.add(new Envelope(SESSION, envelopes.size() + 4, 3, 0x0102030405L, command));
        }
        int begin = 0;
        for (Written file : COMMANDS) {
            entry(file.name(), envelopes.subList(begin, file.end()));
            begin = file.end();
        }
        assertThat(begin).as("kinds that are in a file").isEqualTo(Samples.KINDS);
    }

    /** What came as a new field or a new change in a command that was there. */
    @Test
    void newPartsOfOldCommandsAreWrittenAsTheyWere() throws IOException {
        ClusterSettings settings = ClusterSettings.VERSION_1;
        entry(
                "entry-v1-trash",
                new JobCommand.ChangeSettings(settings, settings.withTrash(Duration.ofDays(1))));
        entry("entry-v1-alua", explicitAlua(true), explicitAlua(false));
        NodeRecord node = Fixture.node(3, 4, "rack", 2).withNvme("10.0.0.1:4420");
        entry(
                "entry-v1-nvme",
                new ClusterCommand.RegisterNode(node),
                new ClusterCommand.ReturnNode(node));
        List<String> iscsi = List.of("192.0.2.1:3260", "[2001:db8::1]:3260");
        List<String> nvme = List.of("192.0.2.1:4420", "[2001:db8::1]:4420");
        entry(
                "entry-v1-portals",
                new ClusterCommand.RegisterNode(node.withPortals(iscsi, List.of())),
                new ClusterCommand.ReturnNode(node.withPortals(iscsi.subList(0, 1), nvme)));
        entry(
                "entry-v1-protection",
                protection(new ReservationChange.Protect(new Nexus("iqn.a,i,0x1", 2), true)),
                protection(new ReservationChange.Unprotect(true)),
                protection(new ReservationChange.Unprotect(false)));
    }

    private static Command explicitAlua(boolean isExplicit) {
        ClusterSettings settings = ClusterSettings.VERSION_1;
        return new JobCommand.ChangeSettings(
                settings.withExplicitAlua(!isExplicit), settings.withExplicitAlua(isExplicit));
    }

    private static Command protection(ReservationChange change) {
        return new VolumeCommand.ChangeReservations(new VolumeId(7), 3, change);
    }

    static IntStream writtenVersions() {
        return IntStream.of(FormatVersion.PREVIOUS.state(), FormatVersion.NEWEST.state());
    }

    @ParameterizedTest
    @MethodSource("writtenVersions")
    void theSnapshotOfEachFormatVersionIsWrittenAsItWas(int version) throws IOException {
        Snapshot snapshot = SnapshotHistory.ofVersion(version);
        ByteBuf out = Unpooled.buffer();
        SnapshotCodec.write(out, snapshot);
        golden("snapshot-v" + version, out, SnapshotCodec::read, snapshot);
    }

    static IntStream versions() {
        return IntStream.rangeClosed(SnapshotHistory.OLDEST, SnapshotHistory.NEWEST);
    }

    /** What the older version could not say is as if it had never been asked for. */
    @ParameterizedTest
    @MethodSource("versions")
    void snapshotsOfEveryReleasedVersionAreRead(int version) throws IOException {
        assertThat(SnapshotCodec.read(file("snapshot-v" + version)))
                .isEqualTo(SnapshotHistory.ofVersion(version));
    }

    /** A backup must stay readable, whatever version its snapshot has. */
    @Test
    void backupsAreReadAsTheyWereWritten() throws IOException {
        ControlState state = SnapshotHistory.ofVersion(25).state();
        var backup = new StateExport(state, 1000, 7);
        ByteBuf out = Unpooled.buffer();
        StateExportCodec.write(out, backup);
        assertThat(StateExportCodec.readExport(out)).isEqualTo(backup);
        assertThat(StateExportCodec.readExport(file("export-v1"))).isEqualTo(backup);
    }

    @Test
    void identitiesAreWrittenAsTheyWere() throws IOException {
        Identity identity = new Identity(new UUID(1, 2), new NodeId(3), new UUID(4, 5), true);
        ByteBuf out = Unpooled.buffer();
        IdentityCodec.write(out, identity);
        golden("identity-v1", out, IdentityCodec::read, identity);
    }

    private static void entry(String name, Command... commands) throws IOException {
        entry(
                name,
                IntStream.range(0, commands.length)
                        .mapToObj(i -> new Envelope(SESSION, i + 1, 1, 0, commands[i]))
                        .toList());
    }

    private static void entry(String name, List<Envelope> envelopes) throws IOException {
        ByteBuf out = Unpooled.buffer();
        EntryCodec.write(out, Versions.INITIAL.withActive(5), envelopes);
        golden(name, out, EntryCodec::read, envelopes);
    }

    private static ByteBuf file(String name) throws IOException {
        String hex = Files.readString(GOLDEN.resolve(name + ".hex")).replaceAll("\\s", "");
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
    }

    private static void golden(
            String name, ByteBuf bytes, Function<ByteBuf, Object> reader, Object value)
            throws IOException {
        if (Boolean.getBoolean("golden.update")) {
            String hex = ByteBufUtil.hexDump(bytes).replaceAll("(.{96})", "$1\n");
            Files.writeString(GOLDEN.resolve(name + ".hex"), hex + "\n");
        }
        assertThat(ByteBufUtil.hexDump(bytes)).isEqualTo(ByteBufUtil.hexDump(file(name)));
        assertThat(reader.apply(file(name))).isEqualTo(value);
    }
}
