package io.ashlar.metadata.model;

/** Size limits of the control state. A command that would exceed one is rejected. */
public final class Limits {
    public static final int NODES_MAX = 1024;
    public static final int DEVICES_PER_NODE_MAX = 64;

    /** Weight of a node; the sum over all nodes times all replicas fits a long. */
    public static final int WEIGHT_MAX = 1 << 30;

    /** Capacity of a device: 1 EiB. */
    public static final long DEVICE_BYTES_MAX = 1L << 60;

    public static final int POOLS_MAX = 256;

    /** Placement groups of one pool; a power of two. */
    public static final int GROUPS_PER_POOL_MAX = 16_384;

    /** Placement groups of all pools. */
    public static final int GROUPS_MAX = 65_536;

    public static final int REPLICAS_MAX = 5;

    /** Members of one group while replicas move: old and new ones together. */
    public static final int MEMBERS_MAX = 2 * REPLICAS_MAX;

    public static final int VOLUMES_MAX = 65_536;

    public static final int LABELS_PER_VOLUME_MAX = 32;
    public static final int LABELS_PER_SNAPSHOT_MAX = 16;

    /** Bytes of one volume: 1 PiB. */
    public static final long VOLUME_BYTES_MAX = 1L << 50;

    public static final int SNAPSHOTS_PER_VOLUME_MAX = 1024;
    public static final int SCHEDULES_MAX = 1024;

    /** Snapshots of all volumes together. */
    public static final int SNAPSHOTS_MAX = 65_536;

    /**
     * The snapshots that are reserved for locking schedules, in the cluster and beyond a project's
     * share.
     */
    public static final int LOCKING_SCHEDULES_RESERVE = SNAPSHOTS_MAX / 16;

    /** Copy points of one volume, including expired ones that are still kept. */
    public static final int COPY_POINTS_PER_VOLUME_MAX = 128;

    /** Copy points of all volumes together. */
    public static final int COPY_POINTS_MAX = 8192;

    /** Depth of a volume's chain of spans: clones of clones, and rollbacks. */
    public static final int SPANS_MAX = 64;

    public static final int HOSTS_MAX = 16_384;

    /** Names for NVMe that one host has besides its own. */
    public static final int NQNS_PER_HOST_MAX = 16;

    public static final int MAPPINGS_PER_HOST_MAX = 16_384;

    /** Mappings of all hosts together, and those that volumes in the trash had. */
    public static final int MAPPINGS_MAX = 262_144;

    /** Mappings kept for a trashed volume; if it had more, none are kept. */
    public static final int MAPPINGS_KEPT_MAX = 1024;

    /** Registrations of reservations of all volumes together. */
    public static final int REGISTRATIONS_MAX = 131_072;

    public static final int HOST_GROUPS_MAX = 1024;
    public static final int HOSTS_PER_HOST_GROUP_MAX = 256;

    public static final int LUN_MAX = 16_383;

    /** Freed LUNs that are remembered for each host, the newest. */
    public static final int FREED_LUNS_MAX = 128;

    /** Initiators and programs whose views are remembered while they are disconnected. */
    public static final int VIEWERS_MAX = 65_536;

    /** The lost sessions of one viewer that a new login can resume. */
    public static final int LOST_SESSIONS_MAX = 256;

    public static final int HELD_LUNS_PER_HOST_MAX = 2048;

    public static final int DELETED_HOSTS_WITH_HELD_LUNS_MAX = 256;

    /**
     * A host's held LUNs are also limited to an equal share of this among the hosts that have any.
     */
    public static final int HELD_LUNS_SHARED = 131_072;

    public static final int PROJECTS_MAX = 1024;

    /** Length of a project's name; it leaves room for a token's name within {@link #NAME_MAX}. */
    public static final int PROJECT_NAME_MAX = 31;

    /** Host groups of one project, and its schedules, so that it cannot use up the cluster's. */
    public static final int GROUPS_AND_SCHEDULES_PER_PROJECT_MAX = 64;

    /** A project may have this fraction of each collection that all of them share. */
    public static final int PROJECT_SHARE_DIVISOR = 4;

    /** All projects together leave this fraction of such a collection to the administrators. */
    public static final int ADMIN_RESERVE_DIVISOR = 8;

    /** With its deleted ancestors, a project may have this many times its quotas. */
    public static final int ANCESTOR_QUOTA_FACTOR = 8;

    /** Encoded size of the labels and spans of all volumes, snapshots and copy points. */
    public static final int VOLUME_DETAIL_BYTES_MAX = 128 << 20;

    /** Notices about reservations, of all volumes together. */
    public static final int NOTICES_MAX = 131_072;

    /** Additional NQNs of all hosts together. */
    public static final int NQNS_MAX = 65_536;

    /** Members of all host groups together. */
    public static final int HOST_GROUP_MEMBERS_MAX = 65_536;

    /** Volumes of all schedules together; one counts for each schedule that it is in. */
    public static final int SCHEDULED_VOLUMES_MAX = 262_144;

    /** Length of the name of a pool, a volume or a failure domain. */
    public static final int NAME_MAX = 63;

    /** Length of an initiator name (RFC 7143 section 4.2.7.1; an NQN has at most as many). */
    public static final int HOST_MAX = 223;

    /** Portals of a node, for each protocol. */
    public static final int PORTALS_MAX = 8;

    /** Length of an address. */
    public static final int ADDRESS_MAX = 300;

    /** Scrubs that run or wait at a time. */
    public static final int SCRUBS_OPEN_MAX = 16;

    /** Flattens and pool moves that run or are paused, without the fills of external bases. */
    public static final int VOLUME_JOBS_MAX = 1024;

    /** Ended jobs that are remembered. */
    public static final int JOBS_ENDED_MAX = 256;

    /** Length of a job's note. */
    public static final int NOTE_MAX = 300;

    /** Entries of the audit log that the control state keeps; nodes' logs have the older ones. */
    public static final int AUDIT_ENTRIES_MAX = 4096;

    /** Older entries that are kept because another project's requests have pushed them out. */
    public static final int DISPLACED_AUDIT_ENTRIES_MAX = 2048;

    /** Length of an audit entry's action, and of its detail. */
    public static final int AUDIT_TEXT_MAX = 300;

    public static final int EVENTS_MAX = 1024;
    public static final int OPEN_EVENTS_MAX = 128;

    /** Length of an event's subject, and of its message. */
    public static final int EVENT_TEXT_MAX = 300;

    /** Requests with a key that are remembered, the newest. */
    public static final int KEYED_REQUESTS_MAX = 1024;

    /** Commands of one request with a key. */
    public static final int STEPS_PER_REQUEST_MAX = 1024;

    /** Length of a request's key. */
    public static final int REQUEST_KEY_MAX = 64;

    /** Length of a stored response. */
    public static final int ANSWER_MAX = 4096;

    public static final int HEALTH_MUTES_MAX = 256;

    /** Characters of the subject of a health condition. */
    public static final int HEALTH_SUBJECT_MAX = 128;

    public static final int BACKUP_REPOSITORIES_MAX = 64;
    public static final int BACKUP_POLICIES_MAX = 1024;
    public static final int VOLUMES_PER_BACKUP_MAX = 256;

    /** The sum of a policy's retention counts. */
    public static final int BACKUPS_KEPT_MAX = 2000;

    /** Entries in each list of backups that a policy's status has. */
    public static final int BACKUP_RUNS_MAX = 4096;

    /** Characters of each part of the address of a repository or an external base. */
    public static final int BACKUP_ADDRESS_MAX = 512;

    /** A repository's sealed key and credentials. */
    public static final int BACKUP_SECRETS_BYTES_MAX = 12_288;

    /** Characters of a policy's error. */
    public static final int BACKUP_ERROR_MAX = 600;

    /** Characters of a repository's CA certificates. */
    public static final int CA_CERTIFICATES_MAX = 16_384;

    /** Volumes that are being filled from a backup or an image. */
    public static final int EXTERNAL_BASES_MAX = 512;

    public static final int MIRROR_PEERS_MAX = 16;
    public static final int MIRROR_ADDRESSES_MAX = 16;
    public static final int MIRRORS_MAX = 256;
    public static final int VOLUMES_PER_MIRROR_MAX = 64;

    /** A source takes no further point while it has this many. */
    public static final int MIRROR_POINTS_MAX = 16;

    public static final int RPO_SECONDS_MIN = 10;
    public static final int RPO_SECONDS_MAX = 7 * 86_400;
    public static final int MIRROR_RATE_MIN = 64 << 10;

    private Limits() {}
}
