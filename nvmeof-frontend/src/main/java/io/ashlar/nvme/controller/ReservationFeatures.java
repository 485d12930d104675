package io.ashlar.nvme.controller;

import io.ashlar.common.VolumeId;
import io.ashlar.nvme.command.Feature;
import io.ashlar.nvme.command.Status;
import io.ashlar.volume.VolumeInfo;
import java.util.List;

/** Get and Set Features for the two features of reservations, which are per namespace. */
final class ReservationFeatures {
    private static final int ALL_NAMESPACES = 0xFFFF_FFFF;
    private static final int PERSISTS = 1;

    private ReservationFeatures() {}

    static void get(Command command) {
        Controller controller = command.controller();
        int id = command.entry().namespaceId();
        VolumeInfo volume = controller.namespaces().find(id);
        if (id == ALL_NAMESPACES) {
            command.fail(Status.INVALID_FIELD);
        } else if (volume == null) {
            command.fail(Status.INVALID_NAMESPACE);
        } else if (isPersistence(command)) {
            command.succeed(PERSISTS);
        } else {
            command.succeed(controller.reservationNotices().mask(volume.id()));
        }
    }

    static void set(Command command) {
        Controller controller = command.controller();
        int id = command.entry().namespaceId();
        int value = command.entry().dword11();
        if (id != ALL_NAMESPACES && controller.namespaces().find(id) == null) {
            command.fail(Status.INVALID_NAMESPACE);
        } else if (!isPersistence(command)) {
            for (int each : id == ALL_NAMESPACES ? controller.namespaces().after(0) : List.of(id)) {
                controller.reservationNotices().setMask(new VolumeId(each), value);
            }
            command.succeed();
        } else if ((value & PERSISTS) == 0) {
            command.fail(Status.FEATURE_NOT_CHANGEABLE);
        } else {
            command.succeed();
        }
    }

    private static boolean isPersistence(Command command) {
        return (command.entry().dword10() & 0xFF) == Feature.RESERVATION_PERSISTENCE.id();
    }
}
