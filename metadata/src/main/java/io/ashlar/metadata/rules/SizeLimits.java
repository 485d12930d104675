package io.ashlar.metadata.rules;

import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.stream.Stream;

/** Limits the parts of commands that the control state keeps and no other rule examines. */
public final class SizeLimits {
    private static final int NODE_TEXT_MAX = 1024;

    private SizeLimits() {}

    public static void check(Command command) {
        switch (command) {
            // The result of each step is kept with the request's key.
            case AccessCommand.Administer(var request, _) ->
                    require(
                            request.key().isEmpty()
                                    || request.step() < Limits.STEPS_PER_REQUEST_MAX,
                            "only a part was done, since one request makes at most "
                                    + Limits.STEPS_PER_REQUEST_MAX
                                    + " changes; repeat it with a new key for the rest");
            case BackupCommand.SetBackupRepository c ->
                    require(
                            c.repository().isWithinLimits(),
                            "the address or the credentials are too long; check them for mistakes");
            case BackupCommand.SetBackupStatus c ->
                    require(
                            c.status().isWithinLimits(),
                            "the status is too large; report this as a bug");
            case BackupCommand.BeginBackup c -> {
                check(c.change());
                require(
                        c.snapshots().volumes().size() <= Limits.VOLUMES_PER_BACKUP_MAX,
                        "a backup of too many volumes; report this as a bug");
            }
            case BackupCommand.CreateWithBase c ->
                    require(
                            nameOf(c.base()).length() <= Limits.BACKUP_ADDRESS_MAX,
                            "the name of the source is too long; use up to "
                                    + Limits.BACKUP_ADDRESS_MAX
                                    + " characters");
            case ClusterCommand.RegisterNode(var node) -> check(node);
            case ClusterCommand.ReturnNode(var node) -> check(node);
            case VolumeCommand.ChangeReservations c ->
                    require(
                            ReservationCodec.isWithinLimits(c.change()),
                            "the name of an initiator port is too long; use a shorter initiator name");
            case MirrorCommand.SetMirrorPeer c ->
                    require(
                            isWithinLimits(c.peer()),
                            "an address or a credential of the peer is too long; pair the clusters again");
            default -> {}
        }
    }

    private static void check(NodeRecord node) {
        require(
                Stream.of(
                                node.settings().failureDomain(),
                                node.settings().site(),
                                node.traits().site())
                        .allMatch(name -> name.length() <= NODE_TEXT_MAX),
                "the name of a failure domain or site is too long; correct the node's configuration");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw Rejection.invalid(problem);
        }
    }

    private static String nameOf(ExternalBase base) {
        return switch (base) {
            case ExternalBase.OfBackup backup -> backup.volume();
            case ExternalBase.OfNbd nbd -> nbd.url();
        };
    }

    private static boolean isWithinLimits(MirrorPeer peer) {
        int max = MirrorLimits.CREDENTIAL_MAX;
        return peer.invitation().stream().allMatch(each -> each.tokenHash().length() <= max)
                && peer.link().stream()
                        .allMatch(link ->
                                link.caFingerprint().length() <= max
                                        && link.tokenHash().length() <= max
                                        && link.token().box().length() <= max
                                        && link.addresses().stream()
                                                .allMatch(each ->
                                                        each.length() <= Limits.ADDRESS_MAX));
    }
}
