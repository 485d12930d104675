package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.IdentifyNvmController;
import io.ashlar.nvme.command.NamespaceList;
import io.ashlar.nvme.command.Opcodes;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.volume.VolumeInfo;
import java.util.function.Consumer;

/** Commands of the admin queue, base specification sections 5 and 6. */
final class AdminCommands {
    private static final int STRUCTURE_BYTES = 4096;
    private static final int NVM_COMMAND_SET = 0;

    // Identify CNS values.
    private static final int NAMESPACE = 0x00;
    private static final int CONTROLLER = 0x01;
    private static final int ACTIVE_NAMESPACES = 0x02;
    private static final int NAMESPACE_DESCRIPTORS = 0x03;
    private static final int NAMESPACE_OF_COMMAND_SET = 0x05;
    private static final int CONTROLLER_OF_COMMAND_SET = 0x06;
    private static final int ACTIVE_NAMESPACES_OF_COMMAND_SET = 0x07;
    private static final int NAMESPACE_OF_ANY_COMMAND_SET = 0x08;

    private AdminCommands() {}

    static void start(Command command) {
        Controller controller = command.controller();
        SubmissionEntry entry = command.entry();
        if (entry.opcode() == Opcodes.FABRICS) {
            startFabrics(command);
        } else if (!controller.isEnabled()) {
            command.fail(Status.SEQUENCE_ERROR);
        } else if (entry.fuse() != 0) {
            command.fail(Status.INVALID_FIELD);
        } else {
            switch (entry.opcode()) {
                case Opcodes.GET_LOG_PAGE -> LogPages.start(command);
                case Opcodes.IDENTIFY -> identify(command);
                case Opcodes.ABORT -> abort(command);
                case Opcodes.SET_FEATURES -> controller.features().set(command);
                case Opcodes.GET_FEATURES -> controller.features().get(command);
                case Opcodes.ASYNCHRONOUS_EVENT_REQUEST -> controller.events().request(command);
                case Opcodes.KEEP_ALIVE -> command.succeed();
                default -> command.fail(Status.INVALID_OPCODE);
            }
        }
    }

    private static void startFabrics(Command command) {
        SubmissionEntry entry = command.entry();
        boolean isLong = (entry.dword10() & 0x07) == 1;
        switch (entry.fabricsType()) {
            case Opcodes.PROPERTY_GET ->
                    command.controller().registers().get(command, entry.dword11(), isLong);
            case Opcodes.PROPERTY_SET ->
                    command.controller()
                            .registers()
                            .set(command, entry.dword11(), isLong, entry.dword12());
            case Opcodes.CONNECT -> command.fail(Status.SEQUENCE_ERROR);
            case Opcodes.DISCONNECT -> command.fail(Status.INVALID_QUEUE_TYPE);
            default -> command.fail(Status.INVALID_OPCODE);
        }
    }

    // ---- identify

    private static void identify(Command command) {
        Controller controller = command.controller();
        SubmissionEntry entry = command.entry();
        int what = entry.dword10() & 0xFF;
        boolean isNvm = entry.dword11() >>> 24 == NVM_COMMAND_SET;
        if (what == CONTROLLER) {
            command.succeedWith(controller.describe());
            return;
        }
        boolean namesCommandSet =
                what >= NAMESPACE_OF_COMMAND_SET && what <= ACTIVE_NAMESPACES_OF_COMMAND_SET;
        if (controller.isDiscovery() || (namesCommandSet && !isNvm)) {
            command.fail(Status.INVALID_FIELD);
            return;
        }
        int id = entry.namespaceId();
        switch (what) {
            case ACTIVE_NAMESPACES, ACTIVE_NAMESPACES_OF_COMMAND_SET -> list(command, id);
            case CONTROLLER_OF_COMMAND_SET -> command.succeedWith(IdentifyNvmController.encode());
            case NAMESPACE,
                    NAMESPACE_OF_COMMAND_SET,
                    NAMESPACE_DESCRIPTORS,
                    NAMESPACE_OF_ANY_COMMAND_SET ->
                    describe(command, what, id);
            default -> command.fail(Status.INVALID_FIELD);
        }
    }

    private static void list(Command command, int after) {
        if (Integer.compareUnsigned(after, 0xFFFF_FFFE) >= 0) {
            command.fail(Status.INVALID_NAMESPACE);
        } else {
            command.succeedWith(
                    NamespaceList.encode(
                            after < 0
                                    ? java.util.List.of()
                                    : command.controller().namespaces().after(after)));
        }
    }

    private static void describe(Command command, int what, int id) {
        Namespaces namespaces = command.controller().namespaces();
        VolumeInfo volume = namespaces.find(id);
        if (volume == null) {
            boolean isValid = id > 0 && id <= IdentifyController.NAMESPACE_ID_MAX;
            if (what != NAMESPACE_DESCRIPTORS && isValid) {
                command.succeedWith(Payload.zeros(STRUCTURE_BYTES)); // it is not active
            } else {
                command.fail(Status.INVALID_NAMESPACE);
            }
            return;
        }
        command.succeedWith(
                switch (what) {
                    case NAMESPACE -> namespaces.describe(volume).encode();
                    case NAMESPACE_DESCRIPTORS -> namespaces.describe(volume).encodeDescriptors();
                    case NAMESPACE_OF_ANY_COMMAND_SET ->
                            namespaces.describe(volume).encodeIndependent();
                    default -> Payload.zeros(STRUCTURE_BYTES); // neither protection nor metadata
                });
    }

    // ---- abort

    /**
     * Section 5.1: the completion reports whether the command was aborted, and is sent once that is
     * certain. A command that is still waiting for data continues and is reported as not aborted.
     */
    private static void abort(Command command) {
        int queueId = command.entry().dword10() & 0xFFFF;
        int commandId = command.entry().dword10() >>> 16;
        Controller controller = command.controller();
        QueueSlot slot = queueId == 0 ? null : controller.slot(queueId);
        Consumer<Boolean> done =
                wasAborted ->
                        controller.shard().runOrExecute(() -> command.succeed(wasAborted ? 0 : 1));
        if (slot == null) {
            done.accept(false);
        } else {
            slot.withQueue(queue -> queue.abort(commandId, done), () -> done.accept(false));
        }
    }
}
