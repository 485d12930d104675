package PVE::Storage::Custom::AshlarPlugin;

# The storage type "ashlar" of Proxmox VE: one volume per disk image, attached over iSCSI with
# multipath. Proxmox defines the methods; newer versions append arguments, which are ignored.

use v5.36;

use parent qw(PVE::Storage::Plugin);

use List::Util  qw(max min);
use Time::Local qw(timegm);

use Ashlar::Api qw(route);
use Ashlar::Attachments;
use Ashlar::Images;
use Ashlar::RawStream;
use Ashlar::System qw(read_file remove_file write_file);

my $API_VERSION_MAX = 15;
my $DEFAULT_CA_FILE = '/etc/pve/ashlar-ca.crt';
my $DEFAULT_POOL    = 'default';
my $STREAM_FORMAT   = 'raw+size';

# pvestatd polls all storages in turn, so its calls must fail early.
my $POLL_SECONDS = 8;

# The sources from which each feature is available.
my %FEATURES = (
    clone      => { base    => 1, snapshot => 1 },
    copy       => { base    => 1, snapshot => 1, current => 1 },
    rename     => { current => 1 },
    snapshot   => { current => 1 },
    sparseinit => { base    => 1, current => 1 },
    template   => { current => 1 },
);

# Registration

# Proxmox refuses a higher version than its own, and warns about a lower one.
sub api (@) {
    return min(PVE::Storage::APIVER(), $API_VERSION_MAX);
}

sub type (@) {
    return 'ashlar';
}

# The token is the property "password", which pvesm prompts for, and which is also sensitive in
# releases before API version 11.
sub plugindata (@) {
    return {
        content                => [ { images => 1, rootdir => 1 }, { images => 1, rootdir => 1 } ],
        format                 => [ { raw    => 1 },               'raw' ],
        'sensitive-properties' => { password => 1 },
    };
}

sub properties (@) {
    return {
        'ashlar-nodes' => {
            description => 'API addresses of Ashlar nodes, separated by commas.',
            type        => 'string',
        },
        'ashlar-prefix' => {
            description => "Prefix of the volumes' names, unique to this Proxmox cluster.",
            type        => 'string',
            pattern     => '[a-zA-Z0-9][a-zA-Z0-9_-]{0,19}',
        },
        'ashlar-ca' => {
            description => "File with the Ashlar cluster's CA certificate.",
            type        => 'string',
            default     => $DEFAULT_CA_FILE,
        },
        'ashlar-encrypt' => {
            description => 'Encrypt new images at rest.',
            type        => 'boolean',
            default     => 0,
        },
    };
}

sub options (@) {
    return {
        'ashlar-nodes'  => {},
        'ashlar-prefix' => { fixed => 1 },
        pool            => { fixed => 1, optional => 1 },
        map { $_ => { optional => 1 } } qw(ashlar-ca ashlar-encrypt password nodes shared disable content bwlimit),
    };
}

sub on_add_hook ($class, $storeid, $scfg, %sensitive) {
    my $token = $sensitive{password} // die "the token is missing; give it with --password\n";
    _check_access($scfg, $token);
    write_file(_token_file($storeid), "$token\n");
    $scfg->{shared} = 1;
    return;
}

sub on_update_hook ($class, $storeid, $update, %sensitive) {
    Ashlar::Api::parse_addresses($update->{'ashlar-nodes'}) if defined $update->{'ashlar-nodes'};

    return if !exists $sensitive{password};
    my $token = $sensitive{password} // die "an Ashlar storage needs a token; set another one instead\n";
    write_file(_token_file($storeid), "$token\n");
    return;
}

# Replaces on_update_hook from API version 13 on, and knows enough to try a new token.
sub on_update_hook_full ($class, $storeid, $scfg, $update, $delete, $sensitive, @) {
    if (defined $sensitive->{password}) {
        my %updated = %{$scfg};
        delete @updated{ @{ $delete // [] } };
        _check_access({ %updated, %{$update} }, $sensitive->{password});
    }
    return $class->on_update_hook($storeid, $update, %{$sensitive});
}

sub on_delete_hook ($class, $storeid, @) {
    return remove_file(_token_file($storeid));
}

sub _check_access ($scfg, $token) {
    my $api = _client($scfg, token => $token);
    die "the token may only read; create one with '--role operator'\n"
        if $api->get(route('identity'))->{role} eq 'viewer';
    $api->get(route('pools', _pool($scfg)));
    return;
}

# Storage

sub _storage_id ($storeid) {
    my ($checked) = $storeid =~ /\A(\w[\w.-]*)\z/a or die "'$storeid' is not a storage id\n";
    return $checked;
}

sub _token_file ($storeid) {
    return '/etc/pve/priv/storage/' . _storage_id($storeid) . '.pw';
}

sub _pool ($scfg) {
    return $scfg->{pool} // $DEFAULT_POOL;
}

sub _client ($scfg, %options) {
    my $ca_file = $scfg->{'ashlar-ca'} // $DEFAULT_CA_FILE;
    return Ashlar::Api->new(addresses => $scfg->{'ashlar-nodes'}, ca_file => $ca_file, %options);
}

# Returns the storage's images, its attachments and its API client. Nothing is cached between
# calls, because the daemons fork, and a TLS connection cannot be shared.
sub _open ($storeid, $scfg, %options) {
    my $storage = _storage_id($storeid);
    my $token   = read_file(_token_file($storage))
        || die "storage $storage has no token; run 'pvesm set $storage --password'\n";
    my $hint_file = Ashlar::Attachments::state_directory($storage) . '/address';
    my $api       = _client($scfg, token => $token, hint_file => $hint_file, %options);
    my $images    = Ashlar::Images->new(api => $api, prefix => $scfg->{'ashlar-prefix'}, pool => _pool($scfg));
    return ($images, Ashlar::Attachments->new(storage => $storage, images => $images), $api);
}

# $cache lasts for one operation of Proxmox.
sub _cluster_status ($api, $storeid, $cache) {
    return $cache->{ashlar}{$storeid}{status} //= $api->get(route('status'));
}

sub activate_storage ($class, $storeid, $scfg, $cache = undef, @) {
    my (undef, $attachments, $api) = _open($storeid, $scfg, deadline_seconds => $POLL_SECONDS);
    $attachments->maintain(sub { _cluster_status($api, $storeid, $cache) });
    return 1;
}

sub deactivate_storage (@) {
    return 1;
}

sub status ($class, $storeid, $scfg, $cache = undef, @) {
    my (undef, undef, $api) = _open($storeid, $scfg, deadline_seconds => $POLL_SECONDS);
    my $space = _cluster_status($api, $storeid, $cache)->{space};
    my ($total, $used) = map { Ashlar::Images::integer($_) } @{$space}{qw(capacityBytes usedBytes)};
    return ($total, max(0, $total - $used), $used, 1);
}

sub get_identity ($class, $scfg, $storeid, @) {
    my (undef, undef, $api) = _open($storeid, $scfg);
    my $project = $api->get(route('identity'))->{project} // '';
    return join '/', $api->get(route('status'))->{cluster}, $project, _pool($scfg), $scfg->{'ashlar-prefix'};
}

# Names

sub _name ($volname) {
    return (Ashlar::Images::parse_name($volname))[0];
}

# Proxmox passes undef or '' for the image itself.
sub _snapshot ($snapname) {
    return length $snapname ? Ashlar::Images::parse_snapshot($snapname) : undef;
}

# A linked clone does not name its template, because either can be deleted first.
sub parse_volname ($class, $volname, @) {
    my ($name, $vmid, $is_template) = Ashlar::Images::parse_name($volname);
    return ('images', $name, $vmid, undef, undef, $is_template, 'raw');
}

sub path ($class, $scfg, $volname, $storeid, $snapname = undef, @) {
    my ($name, $vmid) = Ashlar::Images::parse_name($volname);
    my $path = Ashlar::Attachments::link_of(_storage_id($storeid), $name, _snapshot($snapname));
    return wantarray ? ($path, $vmid, 'images') : $path;
}

sub qemu_blockdev_options ($class, $scfg, $storeid, $volname, $machine_version = undef, $options = undef, @) {
    my ($path) = $class->path($scfg, $volname, $storeid, $options->{'snapshot-name'});
    return { driver => 'host_device', filename => $path };
}

sub find_free_diskname ($class, $storeid, $scfg, $vmid, @) {
    my ($images) = _open($storeid, $scfg);
    return _new_name($images, $vmid, undef);
}

sub _new_name ($images, $vmid, $wanted) {
    my ($name, $owner, $is_template) = Ashlar::Images::parse_name($wanted || $images->unused_name($vmid));
    die "'$name' is not a name for an image of guest $vmid; use vm-$vmid-NAME\n" if $is_template || $owner ne $vmid;
    return $name;
}

# Images

sub list_images ($class, $storeid, $scfg, $vmid = undef, $vollist = undef, $cache = undef, @) {
    my ($images) = _open($storeid, $scfg, deadline_seconds => $POLL_SECONDS);
    my $sizes    = $cache->{ashlar}{$storeid}{sizes} //= $images->sizes;
    my %wanted   = map { $_ => 1 } @{ $vollist // [] };
    my @list;
    for my $name (sort keys %{$sizes}) {
        my (undef, $owner) = Ashlar::Images::parse_name($name);
        my $volid = "$storeid:$name";
        next if $vollist ? !$wanted{$volid} : defined $vmid && $owner ne $vmid;
        push @list, { volid => $volid, format => 'raw', size => $sizes->{$name}, vmid => $owner };
    }
    return \@list;
}

sub volume_size_info ($class, $scfg, $storeid, $volname, $timeout = undef, @) {
    my ($images) = _open($storeid, $scfg, deadline_seconds => $timeout ? max($timeout, $POLL_SECONDS) : undef);
    my $bytes = Ashlar::Images::integer($images->get(_name($volname))->{bytes});
    return wantarray ? ($bytes, 'raw', 0, undef) : $bytes;
}

sub volume_has_feature ($class, $scfg, $feature, $storeid, $volname, $snapname = undef, @) {
    my (undef, undef, $is_template) = Ashlar::Images::parse_name($volname);
    my $source = length $snapname ? 'snapshot' : $is_template ? 'base' : 'current';
    return ($FEATURES{$feature} // {})->{$source};
}

sub alloc_image ($class, $storeid, $scfg, $vmid, $format, $wanted, $kib, @) {
    die "an Ashlar storage has only raw images, not $format\n" if $format ne 'raw';
    my ($images) = _open($storeid, $scfg);
    my $name = _new_name($images, $vmid, $wanted);
    $images->create($name, $kib * 1024, $scfg->{'ashlar-encrypt'});
    return $name;
}

sub free_image ($class, $storeid, $scfg, $volname, @) {
    my ($images, $attachments) = _open($storeid, $scfg);
    my $name   = _name($volname);
    my $volume = $images->find($name) // return;
    die "$name is in the pool $volume->{pool}; delete it through a storage with that pool\n"
        if $volume->{pool} ne _pool($scfg);
    _check_unprotected($name, @{ $images->snapshots($volume) });
    _release_with_snapshots($images, $attachments, $volume, $name);
    $images->remove($volume);
    return;
}

sub _check_unprotected ($name, @snapshots) {
    my @protected = map { $_->{name} } grep { $_->{isProtected} } @snapshots;
    die "$name has protected snapshots (@protected); run 'ashlar snapshot unprotect' first\n" if @protected;
    return;
}

sub _release_with_snapshots ($images, $attachments, $volume, $name) {
    $attachments->release($volume, $name);
    my $mapped = $images->mapped_snapshots($volume);
    $attachments->release($mapped->{$_}, $name, _snapshot($_)) for sort keys %{$mapped};
    return;
}

sub volume_resize ($class, $scfg, $storeid, $volname, $size, $running = undef, $snapname = undef, @) {
    die "a snapshot cannot be resized\n" if length $snapname;
    my ($images, $attachments) = _open($storeid, $scfg);
    my $name = _name($volname);
    $images->resize($images->get($name), $size);
    $attachments->resize($name, Ashlar::Images::whole_blocks($size));
    return 1;
}

sub rename_volume ($class, $scfg, $storeid, $volname, $vmid, $wanted = undef, @) {
    my ($images, $attachments) = _open($storeid, $scfg);
    my $name = $wanted ? _name($wanted) : _new_name($images, $vmid, undef);
    _rename($images, $attachments, _name($volname), $name);
    return "$storeid:$name";
}

sub create_base ($class, $storeid, $scfg, $volname, @) {
    my ($name, undef, $is_template) = Ashlar::Images::parse_name($volname);
    die "$name is a template's image already\n" if $is_template;
    my ($images, $attachments) = _open($storeid, $scfg);
    my $template = _name($name =~ s/\Avm-/base-/r);
    _rename($images, $attachments, $name, $template);
    return $template;
}

sub _rename ($images, $attachments, $from, $to) {
    return if !$images->find($from) && $images->was_renamed($from, $to);
    my $volume = $images->get($from);
    die "$to exists already; choose another name\n" if $images->find($to);
    _release_with_snapshots($images, $attachments, $volume, $from);
    return $images->rename_to($volume, $to);
}

sub clone_image ($class, $scfg, $storeid, $volname, $vmid, $snapname = undef, @) {
    my ($images) = _open($storeid, $scfg);
    my $name = _new_name($images, $vmid, undef);
    $images->clone($images->get(_name($volname)), _snapshot($snapname), $name);
    return $name;
}

# Attachment

sub activate_volume ($class, $storeid, $scfg, $volname, $snapname = undef, $cache = undef, @) {
    my (undef, $attachments, $api) = _open($storeid, $scfg);
    $attachments->attach(_cluster_status($api, $storeid, $cache), _name($volname), _snapshot($snapname));
    return 1;
}

sub deactivate_volume ($class, $storeid, $scfg, $volname, $snapname = undef, @) {
    my (undef, $attachments) = _open($storeid, $scfg);
    $attachments->detach(_name($volname), _snapshot($snapname));
    return 1;
}

# "pct resize" and "pct fsck" map the volume of a stopped container without activating it.
sub map_volume ($class, $storeid, $scfg, $volname, $snapname = undef, @) {
    $class->activate_volume($storeid, $scfg, $volname, $snapname);
    return scalar $class->path($scfg, $volname, $storeid, $snapname);
}

sub unmap_volume ($class, @arguments) {
    return $class->deactivate_volume(@arguments);
}

# Snapshots

# A container's file system is mounted on the host, and has writes in its page cache.
sub volume_snapshot_needs_fsfreeze (@) {
    return 1;
}

sub volume_snapshot ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($images) = _open($storeid, $scfg);
    return $images->take_snapshot($images->get(_name($volname)), Ashlar::Images::parse_snapshot($snapname));
}

sub volume_snapshot_info ($class, $scfg, $storeid, $volname, @) {
    my ($images) = _open($storeid, $scfg);
    my %info;
    for my $snapshot (@{ $images->snapshots($images->get(_name($volname))) }) {
        my ($year, $month, @rest) = $snapshot->{created} =~ /\A(\d+)-(\d+)-(\d+)T(\d+):(\d+):(\d+)/a;
        $info{ $snapshot->{name} } = { id => $snapshot->{id}, timestamp => timegm(reverse(@rest), $month - 1, $year) };
    }
    return \%info;
}

# Any snapshot will do, and newer ones are kept.
sub volume_rollback_is_possible ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($images) = _open($storeid, $scfg);
    $images->snapshot($images->get(_name($volname)), Ashlar::Images::parse_snapshot($snapname));
    return 1;
}

sub volume_snapshot_rollback ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($images, $attachments) = _open($storeid, $scfg);
    my $name     = _name($volname);
    my $volume   = $images->get($name);
    my $snapshot = $images->snapshot($volume, Ashlar::Images::parse_snapshot($snapname));

    # No host may keep cached data or a write in flight.
    $attachments->release($volume, $name);
    return $images->roll_back($volume, $snapshot);
}

sub volume_snapshot_delete ($class, $scfg, $storeid, $volname, $snapname, @) {
    my ($images, $attachments) = _open($storeid, $scfg);
    my ($name,   $snapshot)    = (_name($volname), Ashlar::Images::parse_snapshot($snapname));
    my $volume = $images->find($name) // return;

    # A container's backup leaves its snapshot attached.
    my $mapped = $images->find($name, $snapshot);
    $attachments->release($mapped, $name, $snapshot) if $mapped;
    return $images->remove_snapshot($volume, $snapshot);
}

sub rename_snapshot ($class, $scfg, $storeid, $volname, $from, $to, @) {
    my ($images, $attachments) = _open($storeid, $scfg);
    my ($name,   $snapshot)    = (_name($volname), Ashlar::Images::parse_snapshot($from));
    my $mapped = $images->find($name, $snapshot);
    $attachments->release($mapped, $name, $snapshot) if $mapped;
    return $images->rename_snapshot($images->get($name), $snapshot, Ashlar::Images::parse_snapshot($to));
}

# Transfers, for pvesm export and import, and for migrations to other Proxmox clusters

sub volume_import_formats ($class, $scfg, $storeid, $volname, $snapname, $base_snapshot, $with_snapshots, @) {
    return $with_snapshots || defined $base_snapshot ? () : ($STREAM_FORMAT);
}

sub volume_export_formats ($class, @arguments) {
    return $class->volume_import_formats(@arguments);
}

sub _check_stream ($format, $base_snapshot, $with_snapshots) {
    die "an Ashlar storage transfers only whole images without their snapshots, as $STREAM_FORMAT\n"
        if $format ne $STREAM_FORMAT || $with_snapshots || defined $base_snapshot;
    return;
}

sub volume_export ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, $base_snapshot, $with_snapshots, @) {
    _check_stream($format, $base_snapshot, $with_snapshots);
    return Ashlar::RawStream::export_device($class->map_volume($storeid, $scfg, $volname, $snapname), $stream);
}

sub volume_import ($class, $scfg, $storeid, $stream, $volname, $format, $snapname, $base_snapshot, $with_snapshots,
    $may_rename = undef, @)
{
    _check_stream($format, $base_snapshot, $with_snapshots);
    my ($images) = _open($storeid, $scfg);
    my ($wanted, $vmid, $is_template) = Ashlar::Images::parse_name($volname);
    my $is_taken = $images->find($wanted);
    die "$wanted exists already; choose another name\n" if $is_taken && !$may_rename;

    my $bytes = Ashlar::RawStream::read_size($stream);
    my $name  = _new_name($images, $vmid, $is_taken ? undef : $wanted =~ s/\Abase-/vm-/r);
    $images->create($name, $bytes, $scfg->{'ashlar-encrypt'});
    my $is_complete = eval {
        Ashlar::RawStream::import_device($stream, $bytes, $class->map_volume($storeid, $scfg, $name));
        $class->unmap_volume($storeid, $scfg, $name);
    };
    if (!$is_complete) {
        chomp(my $error = $@);
        eval { $class->free_image($storeid, $scfg, $name); 1 } or warn "$name is incomplete; delete it\n";
        die "$error\n";
    }
    return "$storeid:" . ($is_template ? $class->create_base($storeid, $scfg, $name) : $name);
}

1;
