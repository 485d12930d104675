package Ashlar::Attachments;

# The images of one storage that are attached to this host. Each has a state file, written before
# its disks appear, and a link in /dev/ashlar, made after they are verified. Neither survives a
# reboot. One lock for the host keeps scans and removals apart.

use v5.36;

use File::Basename qw(dirname);
use File::Path     qw(make_path);

use Ashlar::Device;
use Ashlar::Images;
use Ashlar::Iscsi;
use Ashlar::System qw(entries now read_file remove_file try_lock write_file);

my $STATE        = '/run/ashlar-proxmox';
my $LOCK_SECONDS = 300;

my $MAINTENANCE_SECONDS = 15;

# Takes storage (its id) and images.
sub new ($class, %options) {
    return bless {%options}, $class;
}

sub state_directory ($storage) {
    return "$STATE/storage/$storage";
}

sub link_of ($storage, $name, $snapshot = undef) {
    return "/dev/ashlar/$storage/" . _key($name, $snapshot);
}

sub _key ($name, $snapshot) {
    return defined $snapshot ? "$name\@$snapshot" : $name;
}

sub _directory ($self) {
    return state_directory($self->{storage}) . '/attached';
}

sub _keys ($self) {
    return entries($self->_directory, qr/\w[\w.@-]*/);
}

sub _lock () {
    return try_lock("$STATE/lock", $LOCK_SECONDS)
        // die "another process has held $STATE/lock for $LOCK_SECONDS s; check 'multipath -ll' and iscsid\n";
}

# Returns the device and its LUN, or nothing if the image is not attached.
sub _device ($self, $key) {
    my ($target, $wwid, $lun) = read_file($self->_directory . "/$key") =~ /\A(\S+) ([[:xdigit:]]+) (\d+)\z/a or return;
    return (Ashlar::Device->new(iscsi => Ashlar::Iscsi->new($target), wwid => $wwid, lun => $lun), $lun, $wwid);
}

sub _log_in ($status) {
    my $iscsi = Ashlar::Iscsi->new($status->{target});
    $iscsi->log_in(map { @{ $_->{addresses}{iscsiPortals} } } grep { $_->{up} } @{ $status->{nodes} });
    return $iscsi;
}

# Whether this host has a map or a disk of a volume, under any name or LUN.
sub _has_device ($iscsi, $volume) {
    return Ashlar::Device->new(iscsi => $iscsi, wwid => Ashlar::Device::wwid_of($volume->{identity}))->is_present;
}

# $status is the cluster's, as the API returns it.
sub attach ($self, $status, $name, $snapshot) {
    my $lock = _lock();
    my $host = Ashlar::Iscsi::initiator();
    $self->_remove_stale($host);
    my $iscsi = _log_in($status);

    my $known       = $self->{images}->find($name, $snapshot);
    my $is_detached = $known && !_has_device($iscsi, $known);
    my ($volume, $lun) = $self->{images}->map_to($host, $name, $snapshot, $is_detached);
    my $wwid = Ashlar::Device::wwid_of($volume->{identity});
    my $key  = _key($name, $snapshot);
    my (undef, undef, $former_wwid) = $self->_device($key);
    $self->_detach($key) if ($former_wwid // $wwid) ne $wwid;
    write_file($self->_directory . "/$key", $iscsi->target . " $wwid $lun\n");

    my ($device) = $self->_device($key);
    $device->attach(Ashlar::Images::integer($volume->{bytes}));
    my $link = link_of($self->{storage}, $key);
    make_path(dirname($link));
    symlink $device->path, $link or $!{EEXIST} or die "cannot create $link: $!\n";
    return;
}

# Removes the device, and then this host's mapping. Dies if the device is in use.
sub detach ($self, $name, $snapshot) {
    my $lock        = _lock();
    my $is_detached = $self->_detach(_key($name, $snapshot));
    my $volume      = $self->{images}->find($name, $snapshot) // return;
    return $self->{images}->unmap_from(Ashlar::Iscsi::initiator(), $volume, $is_detached);
}

# Detaches a volume or a mapped snapshot here, and fences all other hosts from it. Those have a
# mapping left after a crash, or after Proxmox has copied from the image.
sub release ($self, $volume, $name, $snapshot = undef) {
    my $is_detached = do {
        my $lock = _lock();
        $self->_detach(_key($name, $snapshot));
    };
    my $host = Ashlar::Iscsi::initiator();
    $self->{images}->unmap_from($_->{host}, $volume, $is_detached && $_->{host} eq $host) for @{ $volume->{mappings} };
    return;
}

# Returns whether it has removed a device.
sub _detach ($self, $key) {
    my ($device) = $self->_device($key) or return;
    $device->detach
        or die "$key is in use on this host; 'lsblk " . $device->path . "' and 'fuser -v' show by what\n";
    $self->_forget($key);
    return 1;
}

sub _forget ($self, $key) {
    remove_file(link_of($self->{storage}, $key));
    return remove_file($self->_directory . "/$key");
}

sub resize ($self, $name, $bytes) {
    my $lock = _lock();
    my ($device) = $self->_device($name) or return;
    return $device->resize($bytes);
}

# Removes the devices of volumes that another host has unmapped or deleted. The device has the last
# word, because the project also loses sight of a volume that an administrator renames or moves.
sub _remove_stale ($self, $host) {
    my $luns = $self->{images}->luns($host);
    for my $key ($self->_keys) {
        my ($device, $lun) = $self->_device($key) or next;
        my ($name, $snapshot) = split /@/, $key;
        next if ($luns->{ $self->{images}->volume_name($name, $snapshot) } // -1) == $lun || $device->is_answering;
        $device->disconnect;
        $self->_forget($key) if $device->detach(1);
    }
    return $luns;
}

# Registers the host, logs in to nodes that are new or back, gives the devices their missing paths,
# and removes stale devices. Does nothing if that was done recently, or if the lock is taken.
sub maintain ($self, $fetch_status) {
    my $stamp = state_directory($self->{storage}) . '/maintained';
    return if now() < (read_file($stamp) || -$MAINTENANCE_SECONDS) + $MAINTENANCE_SECONDS;
    my $status = $fetch_status->();
    my $lock   = try_lock("$STATE/lock", 0) // return;

    my $luns  = $self->_remove_stale(Ashlar::Iscsi::initiator());
    my $iscsi = _log_in($status);
    my ($disks, $sessions) = ([ $iscsi->disks ], [ $iscsi->sessions ]);
    for my $key ($self->_keys) {
        my ($device, $lun) = $self->_device($key) or next;
        $device->add_paths($disks, $sessions)
            if ($luns->{ $self->{images}->volume_name(split /@/, $key) } // -1) == $lun;
    }
    return write_file($stamp, now());
}

1;
