package io.ashlar.metadata.legacy.formats;

import com.google.protobuf.ByteString;
import io.ashlar.codegen.ProtoMapping;
import io.ashlar.codegen.ProtoMapping.Root;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.proto.Format5Proto;
import io.ashlar.metadata.wire.proto.Proto;
import io.ashlar.metadata.wire.schema.NestedCommands;
import io.ashlar.metadata.wire.schema.ProtoSchema;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/**
 * Adds the {@link StateSection} to {@link ProtoSchema}, and encodes nested commands as version 5.
 */
@ProtoMapping(
        base = ProtoSchema.class,
        roots = {
            @Root(
                    type = Command.class,
                    message = Proto.Command.class,
                    cases = {
                        AccessCommand.class,
                        BackupCommand.class,
                        ClusterCommand.class,
                        HealthCommand.class,
                        HostCommand.class,
                        JobCommand.class,
                        LockCommand.class,
                        MirrorCommand.class,
                        ProjectCommand.class,
                        SnapshotCommand.class,
                        VolumeCommand.class
                    }),
            @Root(type = StateSection.class, message = Format5Proto.State.class)
        },
        exceptions = {
            @ProtoMapping.Fields(
                    of = Format5Proto.State.class,
                    renamed = {
                        "modes=mapping_modes",
                        "bases=external_bases",
                        "sites.preferred=preferred_site",
                        "sites.hosts=host_sites",
                        "diverged=diverged_nodes",
                        "restored=restored_processes",
                        "highestRemovedId=highest_removed_node"
                    },
                    unsetIf = {
                        "setting_owners=io.ashlar.metadata.projects.SettingOwners.EMPTY",
                        "locks=io.ashlar.metadata.locks.LockBook.EMPTY",
                        "failover=io.ashlar.metadata.model.FailoverMode.AUTO"
                    }),
            @ProtoMapping.Fields(
                    of = Proto.NodeDevice.class,
                    renamed = {"key=device", "value=node"}),
            @ProtoMapping.Fields(of = Format5Proto.Holder.class, renamed = "key=device")
        })
final class Format5Schema {
    private static final int DEPTH_MAX = 4;

    private Format5Schema() {}

    static ByteString write(Command command) {
        ByteBuf out = Unpooled.buffer();
        CommandFormat.write(out, command);
        return ByteString.copyFrom(ByteBufUtil.getBytes(out));
    }

    static <T extends Command> T read(ByteString bytes, Class<T> type) {
        ByteBuf in = Unpooled.wrappedBuffer(bytes.toByteArray());
        T command = NestedCommands.read(type, DEPTH_MAX, () -> CommandFormat.read(in));
        if (in.isReadable()) {
            throw new WireFormatException("bytes after a nested command");
        }
        return command;
    }
}
