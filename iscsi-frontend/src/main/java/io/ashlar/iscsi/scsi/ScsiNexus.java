package io.ashlar.iscsi.scsi;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.time.WallClock;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.rules.SessionRules.Rule;
import io.ashlar.iscsi.scsi.CommandTable.Access;
import io.ashlar.iscsi.scsi.CommandTable.Command;
import io.ashlar.iscsi.scsi.block.LostBlock;
import io.ashlar.iscsi.scsi.copy.CopyLog;
import io.ashlar.iscsi.scsi.copy.CopyNexus;
import io.ashlar.iscsi.scsi.inquiry.Inquiries;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Lun;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.UnitAttention;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.PathState;
import io.ashlar.volume.Reset;
import io.ashlar.volume.VolumeInfo;
import io.ashlar.volume.VolumeService;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The logical units of one I_T nexus: finds unit and command, reports unit attentions, checks the
 * CDB and hands over to the command's handler. Owned by the session's shard.
 */
public final class ScsiNexus implements CopyNexus {
    private static final int TEST_UNIT_READY = 0x00;

    /** UADE DEPTH: the number of pending conditions, SAM-5 table 56. */
    private static final int DEPTH_ONE = 0x10;

    private static final int DEPTH_MORE = 0x20;

    private final VolumeService volumes;
    private final String host;
    private final Nexus nexus;
    private final String targetName;
    private final SessionRules rules;
    private final Nonces nonces;
    private final WallClock clock;
    private final TreeMap<Integer, LogicalUnit> units = new TreeMap<>();
    private final CopyLog copies = new CopyLog();

    /**
     * @param host the host whose mappings apply
     * @param initiatorPort its initiator port, {@code name,i,0xISID}
     * @param targetName used in the SCSI name strings
     * @param nonces makes tokens unguessable
     * @param clock the time reported to hosts
     */
    public ScsiNexus(
            VolumeService volumes,
            String host,
            String initiatorPort,
            String targetName,
            SessionRules rules,
            Nonces nonces,
            WallClock clock) {
        this.nonces = nonces;
        this.clock = clock;
        this.volumes = volumes;
        this.host = host;
        this.nexus = new Nexus(initiatorPort, volumes.localNode().value());
        this.targetName = targetName;
        this.rules = rules;
        refresh();
    }

    @Override
    public VolumeService volumes() {
        return volumes;
    }

    @Override
    public Nexus nexus() {
        return nexus;
    }

    @Override
    public String targetName() {
        return targetName;
    }

    @Override
    public Nonces nonces() {
        return nonces;
    }

    @Override
    public WallClock clock() {
        return clock;
    }

    @Override
    public CopyLog copies() {
        return copies;
    }

    @Override
    public SortedMap<Integer, LogicalUnit> units() {
        return units;
    }

    /** Returns the volume at an encoded LUN, or null. */
    public @Nullable VolumeId volumeAt(long lun) {
        LogicalUnit unit = units.get(Lun.decode(lun));
        return unit == null ? null : unit.volume().id();
    }

    /** Whether there is a unit at an encoded LUN. */
    public boolean hasUnit(long lun) {
        return units.containsKey(Lun.decode(lun));
    }

    /** Whether a LUN reports sense data in descriptor format (D_SENSE). */
    public boolean hasDescriptorSense(long lun) {
        LogicalUnit unit = units.get(Lun.decode(lun));
        return unit != null && unit.hasDescriptorSense();
    }

    /** Whether commands that others abort end with a status (TAS). */
    public boolean hasTaskAborted(long lun) {
        LogicalUnit unit = units.get(Lun.decode(lun));
        return unit != null && unit.hasTaskAborted();
    }

    /** The volumes of all units. */
    public Set<VolumeId> mapped() {
        Set<VolumeId> mapped = new TreeSet<>();
        units.values().forEach(unit -> mapped.add(unit.volume().id()));
        return mapped;
    }

    /**
     * Returns a unit's Additional Response Information for QUERY ASYNCHRONOUS EVENT (SAM-5 section
     * 7.10): whether one or more unit attentions are pending, and the first one's sense key and
     * code. 0 if there is none.
     */
    public int pendingAttention(long lun) {
        LogicalUnit unit = units.get(Lun.decode(lun));
        UnitAttention first = unit == null ? null : unit.firstAttention();
        if (unit == null || first == null) {
            return 0;
        }
        int depth = unit.attentions() == 1 ? DEPTH_ONE : DEPTH_MORE;
        return (depth | first.sense().key()) << 16 | first.sense().code();
    }

    /** Starts a command. */
    public void start(ScsiTask task) {
        byte[] cdb = task.cdb();
        Command command = CommandTable.find(cdb);
        if (command == null) {
            // an unsupported service action of a supported opcode is an invalid field, SPC-4
            // section 4.3
            Sense unknown =
                    CommandTable.withOpcode(cdb[0] & 0xFF).length > 0
                            ? Sense.INVALID_FIELD_IN_CDB
                            : Sense.INVALID_OPCODE;
            task.check(units.containsKey(Lun.decode(task.lun())) ? unknown : Sense.NO_SUCH_LUN);
            return;
        }
        if (command.access() == Access.PAST_ATTENTION) {
            // these commands are rare, and report the current mappings
            refresh();
        }
        if (command.opcode() == TEST_UNIT_READY) {
            task.onProbe();
        }
        LogicalUnit unit = units.get(Lun.decode(task.lun()));
        if (unit == null) {
            if (command.access() == Access.NORMAL) { // the others also come from a scan
                task.onUnknownUnit();
            }
            Inquiries.withoutUnit(this, command.opcode(), task);
            return;
        }
        if (!command.isOffered(unit)) {
            task.check(Sense.INVALID_OPCODE);
            return;
        }
        if (command.access() == Access.NORMAL) {
            Sense attention = unit.takeAttention();
            if (attention != null && rules.has(Rule.ATTENTION)) {
                task.check(attention);
                return;
            }
        }
        if (!command.accepts(cdb)) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        ReservationConflicts.ifFree(command, unit, task, () -> run(command, unit, task));
    }

    private void run(Command command, LogicalUnit unit, ScsiTask task) {
        try {
            command.handler().run(this, unit, task);
        } catch (Refusal refusal) {
            task.check(refusal.sense());
        }
    }

    @Override
    public int[] actions(int opcode) {
        return Arrays.stream(CommandTable.withOpcode(opcode)).mapToInt(Command::action).toArray();
    }

    @Override
    public void submit(ScsiTask task, IoRequest request, Consumer<IoResult.Done> done) {
        task.submit(
                request,
                result -> {
                    switch (result) {
                        case IoResult.Done ok -> done.accept(ok);
                        case IoResult.Miscompared _ -> task.check(Sense.MISCOMPARE);
                        case IoResult.CopyPointTaken _ ->
                                task.check(Sense.INTERNAL); // not a result of this request
                        case IoResult.Failed(IoError error) -> fail(task, request, error);
                    }
                });
    }

    private void fail(ScsiTask task, IoRequest request, IoError error) {
        LogicalUnit unit = units.get(Lun.decode(task.lun()));
        if (error == IoError.UNRECOVERED_READ
                && request instanceof IoRequest.Read read
                && unit != null) {
            new LostBlock(task, read, unit.blockBytes()).locate();
        } else {
            ErrorMapping.fail(task, error, task.hasOtherTasks());
        }
    }

    /** The volume was reset, by another nexus or by this one. */
    public void onVolumeReset(VolumeId volume, Reset reset) {
        raise(
                volume,
                switch (reset) {
                    case LOGICAL_UNIT -> UnitAttention.LOGICAL_UNIT_RESET;
                    case TARGET -> UnitAttention.HARD_RESET;
                    case POWER_ON -> UnitAttention.POWER_ON_OCCURRED;
                });
        for (LogicalUnit unit : units.values()) {
            if (unit.volume().id().equals(volume)) {
                copies.onReset(unit);
            }
        }
    }

    /** This nexus was reset. */
    public void onNexusReset() {
        raiseForAll(UnitAttention.NEXUS_LOSS);
        units.values().forEach(copies::onReset);
    }

    /** Another nexus aborted a command of this one, and it ended without a status. */
    public void onCommandsCleared(long lun) {
        LogicalUnit unit = units.get(Lun.decode(lun));
        if (unit != null) {
            unit.raise(UnitAttention.COMMANDS_CLEARED);
        }
    }

    /** Raises the unit attentions for an event. */
    public void onEvent(AssociationEvent event) {
        switch (event) {
            case AssociationEvent.VolumeReset(var volume, var reset) ->
                    onVolumeReset(volume, reset);
            case AssociationEvent.PathsChanged(var volume) ->
                    raise(volume, UnitAttention.PATHS_CHANGED);
            case AssociationEvent.VolumesChanged() -> {
                refresh();
                raiseForAll(UnitAttention.LUNS_CHANGED);
            }
            case AssociationEvent.CapacityChanged(var volume) -> {
                refresh();
                raise(volume, UnitAttention.CAPACITY_CHANGED);
            }
            // the threshold of mode page 1Ch/02h, which all units share, was reached
            case AssociationEvent.SpaceLow() -> raiseForAll(UnitAttention.SOFT_THRESHOLD_REACHED);
            // that threshold's count changes with the total capacity
            case AssociationEvent.TotalCapacityChanged() -> raiseForAll(UnitAttention.MODE_CHANGED);
            case AssociationEvent.OwnerChoiceChanged(var volume) -> {
                refresh();
                raise(volume, UnitAttention.INQUIRY_CHANGED);
            }
            // the extended INQUIRY page and the caching mode page have changed
            case AssociationEvent.CachingChanged(var volume) -> {
                refresh();
                raise(volume, UnitAttention.INQUIRY_CHANGED);
                raise(volume, UnitAttention.MODE_CHANGED);
            }
            case AssociationEvent.ProtectionChanged(var volume) ->
                    raise(volume, UnitAttention.MODE_CHANGED);
            case AssociationEvent.ReservationsChanged(var volume, var kind) ->
                    raise(
                            volume,
                            switch (kind) {
                                case CLEARED -> UnitAttention.RESERVATIONS_PREEMPTED;
                                case RELEASED -> UnitAttention.RESERVATIONS_RELEASED;
                                case PREEMPTED -> UnitAttention.REGISTRATIONS_PREEMPTED;
                            });
            case AssociationEvent.MustClose _ -> {} // the session ends instead
        }
    }

    private void raiseForAll(UnitAttention condition) {
        units.values().forEach(unit -> unit.raise(condition));
    }

    private void raise(VolumeId volume, UnitAttention condition) {
        for (LogicalUnit unit : units.values()) {
            if (unit.volume().id().equals(volume)) {
                unit.raise(condition);
            }
        }
    }

    @Override
    public void refresh() {
        SortedMap<Integer, VolumeInfo> mapped = volumes.volumes(host);
        units.keySet().retainAll(mapped.keySet());
        for (Map.Entry<Integer, VolumeInfo> entry : mapped.entrySet()) {
            LogicalUnit unit = units.get(entry.getKey());
            if (unit != null && unit.volume().id().equals(entry.getValue().id())) {
                unit.update(entry.getValue());
            } else {
                units.put(entry.getKey(), new LogicalUnit(entry.getValue()));
            }
        }
    }

    @Override
    public SortedMap<NodeId, PathState> paths(VolumeId volume) {
        return volumes.paths(volume, host);
    }
}
