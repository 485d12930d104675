package Ashlar::Iscsi;

# This host's open-iscsi sessions with one target, and their SCSI disks. One target serves all
# volumes, so sessions are never closed. Callers hold the lock of Ashlar::Attachments.

use v5.36;

use IO::Select;
use IO::Socket::IP;
use List::Util qw(any pairs);
use Socket     qw(AF_INET6 inet_ntop inet_pton);

use Ashlar::System qw(entries now read_file run try_run write_sysfs);

my $SESSIONS       = '/sys/class/iscsi_session';
my $INITIATOR_FILE = '/etc/iscsi/initiatorname.iscsi';
my $PROBE_SECONDS  = 1;

# With manual scanning, a LUN gets a disk only on request, so no scan can undo a removal.
my @SETTINGS = (
    'node.startup'                           => 'manual',
    'node.session.scan'                      => 'manual',
    'node.session.initial_login_retry_max'   => 1,
    'node.session.queue_depth'               => 64,
    'node.session.timeo.replacement_timeout' => 5,
    'node.conn[0].timeo.login_timeout'       => 5,
    'node.conn[0].timeo.noop_out_interval'   => 2,
    'node.conn[0].timeo.noop_out_timeout'    => 2,
);

sub new ($class, $target) {
    my ($checked) = $target =~ /\A(\w[\w.:-]*)\z/a or die "'$target' is not an iSCSI target name\n";
    return bless { target => $checked }, $class;
}

sub target ($self) {
    return $self->{target};
}

# In lower case, as the cluster stores it.
sub initiator () {
    my ($name) = read_file($INITIATOR_FILE) =~ /^\s*InitiatorName=(\S+)/m
        or die "$INITIATOR_FILE has no initiator name; run 'systemctl start iscsid'\n";
    return lc $name;
}

# Returns hashes with directory, portal, host (the SCSI host) and is_up.
sub sessions ($self) {
    my @sessions;
    for my $session (entries($SESSIONS, qr/session\d+/)) {
        my $directory = "$SESSIONS/$session";
        next if read_file("$directory/targetname") ne $self->{target};
        my ($host)     = (readlink($directory) // '') =~ m{/(host\d+)/session}a or next;
        my $connection = '/sys/class/iscsi_connection/' . ($session =~ s/session/connection/r) . ':0';
        my %session    = (
            directory => $directory,
            host      => $host,
            portal    => _portal(map { read_file("$connection/persistent_$_") } qw(address port)),
            is_up     => read_file("$directory/state") eq 'LOGGED_IN',
        );
        push @sessions, \%session;
    }
    return @sessions;
}

# One spelling for each IPv6 address.
sub _portal ($address, $port) {
    my $packed = inet_pton(AF_INET6, $address);
    return $packed ? '[' . inet_ntop(AF_INET6, $packed) . "]:$port" : "$address:$port";
}

# Logs in to each portal that has no session and accepts connections. Dies if no session is up.
sub log_in ($self, @portals) {
    my %known = map { $_->{portal} => 1 } $self->sessions;
    for my $portal (_reachable(grep { !$known{ _portal(_split($_)) } } @portals)) {
        my @node = ('iscsiadm', '-m', 'node', '-T', $self->{target}, '-p', $portal);

        # An existing record is the administrator's, and may have CHAP secrets.
        if (!(try_run(@node))[0]) {
            run(@node, '-o', 'new');
            run(@node, '-o', 'update', map { ('-n', $_->key, '-v', $_->value) } pairs @SETTINGS);
        }
        my ($succeeded, $output) = try_run(@node, '--login');
        warn "the iSCSI login to $portal failed: $output\n" if !$succeeded;
    }
    return if any { $_->{is_up} } $self->sessions;
    die "there is no iSCSI session with any of @portals; check the network, iscsid and the CHAP secrets\n";
}

# Returns the untainted address and port.
sub _split ($portal) {
    my @parts = $portal =~ /\A \[? (\w[\w.:-]* | :[[:xdigit:]:]+) \]? : (\d+) \z/ax
        or die "'$portal' is not an iSCSI portal\n";
    return @parts;
}

# Probes all portals at once, because iscsiadm would wait for each one that is unreachable.
sub _reachable (@portals) {
    my $pending = IO::Select->new;
    for my $portal (@portals) {
        my ($address, $port) = _split($portal);
        my $socket = IO::Socket::IP->new(PeerHost => $address, PeerPort => $port, Blocking => 0) or next;
        $pending->add([ $socket, $address =~ /:/ ? "[$address]:$port" : "$address:$port" ]) if defined fileno $socket;
    }
    my @reachable;
    my $deadline = now() + $PROBE_SECONDS;
    while ($pending->count && now() < $deadline) {
        for my $probe ($pending->can_write(0.1)) {
            $pending->remove($probe);

            # Completes the non-blocking connection, or closes the socket.
            push @reachable, $probe->[1] if $probe->[0]->connect;
        }
    }
    return @reachable;
}

# Returns the disks of all sessions, as hashes with name, directory, lun, host, is_up, and the
# wwid that the kernel read when it found the disk.
sub disks ($self) {
    my @disks;
    for my $session ($self->sessions) {
        my ($target) = entries("$session->{directory}/device", qr/target[\d:]+/) or next;
        for my $address (entries("$session->{directory}/device/$target", qr/\d+:\d+:\d+:\d+/)) {
            my $directory = "/sys/class/scsi_device/$address/device";
            my ($name)    = entries("$directory/block", qr/sd[[:lower:]]+/);
            my %disk      = (
                name      => $name // '',
                directory => $directory,
                lun       => ($address =~ s/.*://r) & 0x3fff,
                host      => $session->{host},
                is_up     => $session->{is_up} && read_file("$directory/state") eq 'running',
                wwid      => read_file("$directory/wwid") =~ s/\Anaa[.]/3/r,
            );
            push @disks, \%disk;
        }
    }
    return @disks;
}

# Linux numbers a LUN by its encoding, which is flat space addressing from 256 on (SAM-5 4.7).
sub scan ($session, $lun) {
    return write_sysfs("/sys/class/scsi_host/$session->{host}/scan", '0 0 ' . ($lun > 0xff ? 0x4000 | $lun : $lun));
}

# Asks the target, unlike the cached WWID of disks(). Returns '' if the LUN does not answer.
sub current_wwid ($disk) {
    my ($succeeded, $output) = try_run('/lib/udev/scsi_id', '--whitelisted', "--device=/dev/$disk->{name}");
    return $succeeded ? $output : '';
}

sub remove_disk ($disk) {
    return write_sysfs("$disk->{directory}/delete", '1');
}

sub read_capacity ($disk) {
    return write_sysfs("$disk->{directory}/rescan", '1');
}

1;
