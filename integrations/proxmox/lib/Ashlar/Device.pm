package Ashlar::Device;

# The multipath device of one mapped volume, and the SCSI disks that are its paths. Callers hold
# the lock of Ashlar::Attachments.

use v5.36;

use List::Util qw(all any first);

use Ashlar::Iscsi;
use Ashlar::System qw(entries now read_file try_run wait_until);

my $ATTACH_SECONDS = 40;

# How long an attachment waits for further paths. A node without contact to the others does not
# learn of a new mapping.
my $ALL_PATHS_SECONDS = 10;

# udev opens a device briefly after each change.
my $BUSY_SECONDS = 10;

my $SECTOR_BYTES = 512;

# Takes iscsi, wwid and lun.
sub new ($class, %options) {
    return bless {%options}, $class;
}

# The NAA name of a volume as scsi_id prints it: the company id, the identity's upper half folded
# to 36 bits, and its lower half.
sub wwid_of ($identity) {
    my ($top, $rest, $lower) =
        lc($identity =~ tr/-//dr) =~ /\A ([[:xdigit:]]{7}) ([[:xdigit:]]{9}) ([[:xdigit:]]{16}) \z/ax
        or die "'$identity' is not the identity of a volume\n";
    return sprintf '3602a510%s%07x%s', substr($rest, 0, 2), hex(substr $rest, 2) ^ hex($top), $lower;
}

sub path ($self) {
    return "/dev/disk/by-id/dm-uuid-mpath-$self->{wwid}";
}

# The kernel's name of the map, such as dm-3, or undef.
sub _map ($self) {
    return first { read_file("/sys/block/$_/dm/uuid") eq "mpath-$self->{wwid}" } entries('/sys/block', qr/dm-\d+/);
}

# The name that multipathd uses, which depends on user_friendly_names.
sub _alias ($map) {
    my ($alias) = read_file("/sys/block/$map/dm/name") =~ /\A(.*)\z/;
    return $alias;
}

sub _members ($map) {
    my @members = entries("/sys/block/$map/slaves", qr/\w+/);
    return @members;
}

sub _bytes ($name) {
    return (read_file("/sys/block/$name/size") || 0) * $SECTOR_BYTES;
}

sub _paths ($self) {
    return grep { $_->{wwid} eq $self->{wwid} } $self->{iscsi}->disks;
}

sub is_present ($self) {
    my @paths = $self->_paths;
    return defined $self->_map || @paths > 0;
}

# Scans the sessions that are up and have no disk at the LUN. Returns how many there were.
sub add_paths ($self, $disks = [ $self->{iscsi}->disks ], $sessions = [ $self->{iscsi}->sessions ]) {
    my %covered = map  { $_->{host} => 1 } grep { $_->{lun} == $self->{lun} } @{$disks};
    my @missing = grep { $_->{is_up} && !$covered{ $_->{host} } } @{$sessions};
    Ashlar::Iscsi::scan($_, $self->{lun}) for @missing;
    return scalar @missing;
}

# Returns when path() is a device of this size, all of whose paths lead to the volume.
sub attach ($self, $bytes) {
    try_run('multipath', '-a', $self->{wwid});
    my $patience = now() + $ALL_PATHS_SECONDS;
    my %verified;
    my $is_ready = sub {
        my $scanned = $self->add_paths;
        my $removed = $self->_remove_wrong_paths(\%verified);
        return if ($scanned || $removed) && now() < $patience;
        return $self->_is_assembled(\%verified, now() >= $patience);
    };
    wait_until($ATTACH_SECONDS, $is_ready)
        or die "no multipath device appeared for WWID $self->{wwid} at LUN $self->{lun}; check 'multipath -ll',"
        . " that multipathd runs, and that /etc/multipath.conf does not blacklist the WWID\n";
    return $self->resize($bytes);
}

# Removes the disks that are left from an earlier mapping of the LUN or of the volume, and adds
# those that answer with the right WWID to %$verified. Returns how many it removed.
sub _remove_wrong_paths ($self, $verified) {
    my $removed = 0;
    for my $disk ($self->{iscsi}->disks) {
        my ($has_lun, $has_wwid) = ($disk->{lun} == $self->{lun}, $disk->{wwid} eq $self->{wwid});
        next if !$has_lun && !$has_wwid;
        if ($has_lun && $has_wwid) {
            next if $verified->{ $disk->{name} } || !$disk->{is_up} || !-b "/dev/$disk->{name}";
            next if $verified->{ $disk->{name} } = Ashlar::Iscsi::current_wwid($disk) eq $self->{wwid};
        }
        Ashlar::Iscsi::remove_disk($disk);
        delete $verified->{ $disk->{name} };
        $removed++;
    }
    return $removed;
}

# Whether the map has a verified path and no foreign one. A path that is down cannot answer, so its
# cached WWID counts; multipathd reads it again before it uses the path.
sub _is_assembled ($self, $verified, $is_late) {
    my %paths   = map { $_->{name} => $_ } $self->_paths;
    my $map     = $self->_map;
    my %members = map { $_ => 1 } $map ? _members($map) : ();
    if (my @outside = grep { $verified->{$_} && !$members{$_} } keys %paths) {
        return if !$is_late;

        # multipathd has missed the event, or has dropped the map with its paths left.
        try_run('multipathd', 'add', 'path', $_) for @outside;
        try_run('multipathd', 'add', 'map',  $self->{wwid}) if !$map;
    }
    return if !$is_late && any { $_->{is_up} && !$verified->{ $_->{name} } } values %paths;
    return
           $map
        && (readlink($self->path) // '') =~ m{/$map\z}
        && (any { $verified->{$_} } keys %members)
        && (all { $paths{$_} && ($verified->{$_} || !$paths{$_}{is_up}) } keys %members);
}

# Gives the device the volume's size, also while it is open.
sub resize ($self, $bytes) {
    my $map = $self->_map // return;
    return if _bytes($map) == $bytes;

    # The kernel refuses a map that is larger than one of its paths, so paths that are down have to
    # go. add_paths restores them.
    my $is_resized = sub {
        my @outdated = grep { _bytes($_->{name}) != $bytes } $self->_paths;
        Ashlar::Iscsi::read_capacity($_) for grep { $_->{is_up} } @outdated;
        return if !any { _bytes($_->{name}) == $bytes } $self->_paths;
        Ashlar::Iscsi::remove_disk($_) for grep { !$_->{is_up} && _bytes($_->{name}) != $bytes } $self->_paths;
        return if any { _bytes($_) != $bytes } _members($map);
        try_run('multipathd', 'resize', 'map', _alias($map));
        return _bytes($map) == $bytes;
    };
    wait_until($ATTACH_SECONDS, $is_resized)
        or die "the device with WWID $self->{wwid} did not take the size $bytes; check 'multipath -ll' and repeat\n";
    return;
}

# Removes the map, its paths and its WWID. Returns false, with nothing changed, if it is in use.
sub detach ($self, $seconds = $BUSY_SECONDS) {

    # An event can make multipathd rebuild the map as long as a path is left.
    my $is_gone = sub {
        if (my $map = $self->_map) {
            try_run('multipath', '-f', _alias($map));
            return if $self->_map;
        }
        Ashlar::Iscsi::remove_disk($_) for $self->_paths;
        return !$self->_map && !$self->_paths;
    };
    wait_until($seconds, $is_gone) or return;

    # attach has added it to /etc/multipath/wwids.
    try_run('multipath', '-w', $self->{wwid});
    return 1;
}

sub is_answering ($self) {
    return any { $_->{is_up} && Ashlar::Iscsi::current_wwid($_) eq $self->{wwid} } $self->_paths;
}

# For a volume that is no longer mapped: fails the queued I/O, and removes the paths even if the
# device is open, so that it cannot reach the LUN's next volume.
sub disconnect ($self) {
    Ashlar::Iscsi::remove_disk($_) for $self->_paths;
    my $map = $self->_map // return;

    # multipathd reloads the map without the paths, which turns queueing on again.
    wait_until($BUSY_SECONDS, sub { !_members($map) });
    try_run('multipathd', 'disablequeueing', 'map', _alias($map)) if $self->_map;
    return;
}

1;
