package io.ashlar.metadata.hosts;

/** How a change treats the views that hosts may have; see {@link HostView}. */
public enum ViewPolicy {
    /** The change is refused if it would expose other contents to a view. */
    REFUSE,
    /** The volume stays hidden from a host with a stale view, until that is dropped. */
    KEEP_OUT,
    /** Like {@link #REFUSE}; a host that loses a volume removes its device unless it has failed. */
    DETACHED,
    /** The caller vouches that hosts have dropped the volumes that the change concerns. */
    ASSUME_DETACHED
}
