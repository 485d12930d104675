package Ashlar::Images;

# The disk images of one storage, as volumes in the cluster. Uses only the API, and takes and
# returns Proxmox's names. A volume is named PREFIX.IMAGE. Where that is too long, it ends in a
# hash, and a label with that hash in its key has the image's name.

use v5.36;

use Digest::SHA qw(sha256_hex);
use List::Util  qw(first uniq);

use Ashlar::Api    qw(random_id route);
use Ashlar::System qw(pass_alarm);

my $NAME_MAX    = 63;
my $HASH_DIGITS = 12;
my $BLOCK_BYTES = 4096;

# Takes api, prefix and pool.
sub new ($class, %options) {
    return bless {%options}, $class;
}

# Returns the untainted name, the guest's id, and whether it is a template's image.
sub parse_name ($name) {
    my ($checked, $kind, $vmid) = $name =~ /\A ( (vm|base) - ([1-9]\d*) - [\w.-]+ ) \z/ax;
    die "'$name' is not an image name; use vm-VMID-NAME, with at most $NAME_MAX letters, digits, '-', '_' and '.'\n"
        if !defined $checked || length $checked > $NAME_MAX;
    return ($checked, $vmid, $kind eq 'base');
}

# Returns the untainted name.
sub parse_snapshot ($name) {
    my ($checked) = $name =~ /\A ( [[:alnum:]] [\w.-]{0,62} ) \z/ax
        or die "'$name' is not a snapshot name; use letters, digits, '-', '_' and '.', a letter or digit first\n";
    return $checked;
}

# The name in the cluster; with a snapshot, the name under which that is mapped.
sub volume_name ($self, $name, $snapshot = undef) {
    my $full = "$self->{prefix}.$name";
    $full = substr($full, 0, $NAME_MAX - $HASH_DIGITS - 1) . '.' . _hash($name) if length $full > $NAME_MAX;
    return defined $snapshot ? "$full\@$snapshot" : $full;
}

sub _hash ($name) {
    return substr sha256_hex($name), 0, $HASH_DIGITS;
}

sub _name_label ($self, $name) {
    return length("$self->{prefix}.$name") > $NAME_MAX ? ('pve-name-' . _hash($name) => $name) : ();
}

# Returns undef for a volume that is not an image with this prefix.
sub image_name ($self, $volume) {
    my ($rest) = $volume->{name} =~ /\A\Q$self->{prefix}\E[.](.+)\z/;
    my ($hash) = ($rest // '')   =~ /[.]([[:xdigit:]]{$HASH_DIGITS})\z/;
    my $stored = $volume->{labels}{ 'pve-name-' . ($hash // '') } // $rest // '';
    my $name   = pass_alarm(
        sub {
            return eval { (parse_name($stored))[0] };
        }
    );
    return defined $name && $self->volume_name($name) eq $volume->{name} ? $name : undef;
}

# Returns the volumes by image name, of all pools.
sub _all ($self) {
    my %all;
    for my $volume (@{ $self->{api}->get(route('volumes')) }) {
        my $name = $self->image_name($volume) // next;
        $all{$name} = $volume;
    }
    return \%all;
}

# Returns the sizes of the pool's images, by name.
sub sizes ($self) {
    my $all = $self->_all;
    return { map { $_ => integer($all->{$_}{bytes}) } grep { $all->{$_}{pool} eq $self->{pool} } keys %{$all} };
}

# Storages that differ only in their pool share the names.
sub unused_name ($self, $vmid) {
    my $all    = $self->_all;
    my $number = first { !$all->{"vm-$vmid-disk-$_"} && !$all->{"base-$vmid-disk-$_"} } 0 .. keys %{$all};
    return "vm-$vmid-disk-$number";
}

# Untaints a number from the API.
sub integer ($value) {
    my ($digits) = ($value // '') =~ /\A(\d+)\z/a or die "Ashlar: the response lacks a number\n";
    return 0 + $digits;
}

# Returns undef if there is no such image. A snapshot is found only while it is mapped.
sub find ($self, $name, $snapshot = undef) {
    return $self->{api}->find(route('volumes', $self->volume_name($name, $snapshot)));
}

sub get ($self, $name, $snapshot = undef) {
    return $self->{api}->get(route('volumes', $self->volume_name($name, $snapshot)));
}

# Changes name a volume by its identity, so that a delayed retry cannot reach a namesake.
sub _id ($volume) {
    return "id:$volume->{identity}";
}

sub whole_blocks ($bytes) {
    use integer;
    return ($bytes + $BLOCK_BYTES - 1) / $BLOCK_BYTES * $BLOCK_BYTES;
}

# With a unique label, existOk accepts only what an earlier attempt of this request has created.
# Accepting any namesake would hand out another disk's data, or an outdated snapshot.
sub _create ($self, $path, $request, %labels) {
    my %unique = (existOk => \1, labels => { %labels, 'pve-request' => random_id() });
    return $self->{api}->change('POST', $path, { %{$request}, %unique });
}

sub create ($self, $name, $bytes, $is_encrypted) {
    my %request = (name => $self->volume_name($name), pool => $self->{pool}, bytes => whole_blocks($bytes));
    $request{encrypted} = \1 if $is_encrypted;
    return $self->_create(route('volumes'), \%request, $self->_name_label($name));
}

sub clone ($self, $volume, $snapshot, $name) {
    my $path = route('volumes', _id($volume), (defined $snapshot ? ('snapshots', $snapshot) : ()), 'clone');
    return $self->_create($path, { name => $self->volume_name($name) }, $self->_name_label($name));
}

sub resize ($self, $volume, $bytes) {
    return $self->{api}->change('PATCH', route('volumes', _id($volume)), { bytes => whole_blocks($bytes) });
}

sub rename_to ($self, $volume, $name) {
    my %labels = ('pve-former-name' => $self->image_name($volume), $self->_name_label($name));
    $self->{api}->change('PATCH', route('volumes', _id($volume), 'labels'), { labels => \%labels });
    $self->{api}->change('PUT',   route('volumes', _id($volume), 'name'),   { name   => $self->volume_name($name) });
    return;
}

sub was_renamed ($self, $from, $to) {
    my $volume = $self->find($to);
    return $volume && ($volume->{labels}{'pve-former-name'} // '') eq $from;
}

# Deletes a volume and its snapshots. Its clones keep their data.
sub remove ($self, $volume) {
    $self->remove_snapshot($volume, $_->{name}) for @{ $self->snapshots($volume) };
    return $self->{api}->remove(route('volumes', _id($volume)) . '?defer=true');
}

sub snapshots ($self, $volume) {
    return $self->{api}->get(route('snapshots') . '?volume=' . _id($volume));
}

sub snapshot ($self, $volume, $snapshot) {
    return $self->{api}->get(route('volumes', _id($volume), 'snapshots', $snapshot));
}

sub take_snapshot ($self, $volume, $snapshot) {
    return $self->_create(route('snapshots'), { volumes => [ _id($volume) ], name => $snapshot });
}

sub rename_snapshot ($self, $volume, $from, $to) {
    return $self->{api}->change('PATCH', route('volumes', _id($volume), 'snapshots', $from), { name => $to });
}

sub remove_snapshot ($self, $volume, $snapshot) {
    return $self->{api}->remove(route('volumes', _id($volume), 'snapshots', $snapshot) . '?defer=true');
}

# Also restores the size, as Proxmox does in the guest's configuration.
sub roll_back ($self, $volume, $snapshot) {
    my $path = route('volumes', _id($volume), 'snapshots', "id:$snapshot->{id}", 'rollback');
    $self->{api}->change('POST', $path, { discard => \1 });
    return if $snapshot->{bytes} >= $volume->{bytes};
    my %shrink = (bytes => integer($snapshot->{bytes}), shrink => \1, discardData => \1);
    return $self->{api}->change('PATCH', route('volumes', _id($volume)), \%shrink);
}

# Returns the host's LUNs by volume name, and registers the host if it is new.
sub luns ($self, $host) {
    my $found = $self->{api}->find(route('hosts', $host));
    if (!$found) {
        $self->{api}->change('POST', route('hosts'), { name => $host }, 'exists');
        $found = $self->{api}->find(route('hosts', $host))
            // die "the initiator name $host is registered outside the token's project;"
            . " run 'ashlar project add-host PROJECT $host'\n";
    }
    return { map { $_->{volume} => $_->{lun} } @{ $found->{mappings} } };
}

# Returns the mapped volume and its LUN. A live migration needs two writable mappings, so that is confirmed.
# $is_detached says that the host has no device of the volume.
sub map_to ($self, $host, $name, $snapshot, $is_detached) {
    my (undef, undef, $is_template) = parse_name($name);
    my %request = (avoidLunReuse => \1, readOnly => $is_template || defined $snapshot ? \1 : \0);
    my $path    = route('hosts', $host, 'volumes', $self->volume_name($name, $snapshot));
    my $query   = '?reduceProtection=true' . ($is_detached ? '&assumeDetached=true' : q{});
    $self->{api}->change('PUT', $path . $query, \%request);
    my $volume  = $self->get($name, $snapshot);
    my $mapping = first { $_->{host} eq $host } @{ $volume->{mappings} };
    die "$name was unmapped during its activation; try again\n" if !$mapping;
    return ($volume, integer($mapping->{lun}));
}

# Returns once the host is fenced from the volume. If it has removed its device, its LUN is free.
# Otherwise it does so by itself, and the cluster frees the LUN when the host no longer addresses it.
sub unmap_from ($self, $host, $volume, $is_detached) {
    my $path = route('hosts', $host, 'volumes', _id($volume));
    return $self->{api}->remove($path . ($is_detached ? '?assumeDetached=true' : '?detached=true'));
}

# Returns the snapshots of a volume that are mapped, by snapshot name.
sub mapped_snapshots ($self, $volume) {
    my %mapped;
    for my $name (uniq map { $_->{volume} } @{ $self->{api}->get(route('mappings')) }) {
        my ($snapshot) = $name =~ /\A\Q$volume->{name}\E@(.+)\z/ or next;
        my $view = $self->{api}->find(route('volumes', $name)) // next;
        $mapped{$snapshot} = $view;
    }
    return \%mapped;
}

1;
