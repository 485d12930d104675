package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Notice;

/** An event for a front end, delivered on the association's shard. */
public sealed interface AssociationEvent {
    /**
     * Another association reset the volume: unit attention 29h/01h to 29h/03h, or the NVMe
     * equivalent.
     */
    record VolumeReset(VolumeId volume, Reset reset) implements AssociationEvent {}

    /** The volume's path states have changed: unit attention 2Ah/06h, or an ANA change event. */
    record PathsChanged(VolumeId volume) implements AssociationEvent {}

    /**
     * The set of volumes mapped to the host has changed: unit attention 3Fh/0Eh, or a namespace
     * attribute event.
     */
    record VolumesChanged() implements AssociationEvent {}

    /** The volume's size has changed: unit attention 2Ah/09h, or a namespace attribute event. */
    record CapacityChanged(VolumeId volume) implements AssociationEvent {}

    /** Free space is below the warning threshold: unit attention 38h/07h. */
    record SpaceLow() implements AssociationEvent {}

    /** The total capacity has changed: unit attention 2Ah/01h. */
    record TotalCapacityChanged() implements AssociationEvent {}

    /** Explicit ALUA was enabled or disabled for the volume: unit attention 3Fh/03h. */
    record OwnerChoiceChanged(VolumeId volume) implements AssociationEvent {}

    /**
     * Another association removed this one's registration or reservation: unit attention 2Ah/03h,
     * 2Ah/04h or 2Ah/05h, or a reservation notification.
     */
    record ReservationsChanged(VolumeId volume, Notice.Kind kind) implements AssociationEvent {}

    /**
     * Another association or an operator changed the volume's write protection: unit attention
     * 2Ah/01h.
     */
    record ProtectionChanged(VolumeId volume) implements AssociationEvent {}

    /** The volume's write cache setting has changed: unit attention 2Ah/01h. */
    record CachingChanged(VolumeId volume) implements AssociationEvent {}

    /**
     * The association must close, for example because the node lost the cluster or the host was
     * removed.
     */
    record MustClose(String reason) implements AssociationEvent {}
}
