package PVE::Storage;

# Stands in for the functions through which Proxmox calls a storage plugin. The configuration and
# the names that reach the plugin are tainted.

use v5.36;

use PVE::Storage::Custom::AshlarPlugin;

my $PLUGIN = 'PVE::Storage::Custom::AshlarPlugin';
my $TAINT  = substr $^X, 0, 0;

sub APIVER () {
    return 15;
}

# Reads a storage.cfg with one storage.
sub config () {
    open my $file, '<', '/etc/pve/storage.cfg' or die "cannot read storage.cfg: $!\n";
    my ($header, @properties) = <$file>;
    close $file;
    my ($type, $storeid) = split /[:\s]+/, $header;
    return { ids => { $storeid => { type => $type, map { split ' ', $_ } @properties } } };
}

# Returns the configuration, the storage's id and the volume's name.
sub _parse ($cfg, $volid) {
    my ($storeid, $volname) = split /:/, $volid . $TAINT, 2;
    return ($cfg->{ids}{$storeid}, $storeid, $volname);
}

sub activate_storage ($cfg, $storeid) {
    return $PLUGIN->activate_storage($storeid . $TAINT, $cfg->{ids}{$storeid}, {});
}

sub storage_info ($cfg) {
    my ($storeid, $scfg) = %{ $cfg->{ids} };
    my %info;
    @info{qw(total avail used active)} = $PLUGIN->status($storeid, $scfg, {});
    return { $storeid => \%info };
}

sub vdisk_list ($cfg, $storeid, $vmid = undef, $vollist = undef) {
    return { $storeid => $PLUGIN->list_images($storeid, $cfg->{ids}{$storeid}, $vmid, $vollist, {}) };
}

sub vdisk_alloc ($cfg, $storeid, @arguments) {
    activate_storage($cfg, $storeid);
    my @tainted = map { defined ? $_ . $TAINT : undef } @arguments;
    return "$storeid:" . $PLUGIN->alloc_image($storeid, $cfg->{ids}{$storeid}, @tainted);
}

sub vdisk_free ($cfg, $volid) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return $PLUGIN->free_image($storeid, $scfg, $volname, 0, 'raw');
}

sub vdisk_create_base ($cfg, $volid) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return "$storeid:" . $PLUGIN->create_base($storeid, $scfg, $volname);
}

sub vdisk_clone ($cfg, $volid, $vmid, $snapname = undef) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return "$storeid:" . $PLUGIN->clone_image($scfg, $storeid, $volname, $vmid, $snapname);
}

sub path ($cfg, $volid, $snapname = undef) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return scalar $PLUGIN->path($scfg, $volname, $storeid, $snapname);
}

sub activate_volumes ($cfg, $volids, $snapname = undef) {
    return _each('activate_volume', $cfg, $volids, $snapname);
}

sub deactivate_volumes ($cfg, $volids, $snapname = undef) {
    return _each('deactivate_volume', $cfg, $volids, $snapname);
}

sub _each ($method, $cfg, $volids, $snapname) {
    my $cache = {};
    for my $volid (@{$volids}) {
        my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
        $PLUGIN->$method($storeid, $scfg, $volname, $snapname && $snapname . $TAINT, $cache);
    }
    return;
}

sub map_volume ($cfg, $volid) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return $PLUGIN->map_volume($storeid, $scfg, $volname, undef);
}

sub unmap_volume ($cfg, $volid) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return $PLUGIN->unmap_volume($storeid, $scfg, $volname, undef);
}

sub volume_export ($cfg, $stream, $volid, @arguments) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return $PLUGIN->volume_export($scfg, $storeid, $stream, $volname, @arguments);
}

sub volume_import ($cfg, $stream, $volid, @arguments) {
    my ($scfg, $storeid, $volname) = _parse($cfg, $volid);
    return $PLUGIN->volume_import($scfg, $storeid, $stream, $volname, @arguments);
}

sub _call ($method, $cfg, $volid, @arguments) {
    return $PLUGIN->$method(_parse($cfg, $volid), map { $_ . $TAINT } @arguments);
}

sub rename_volume          (@arguments) { return _call('rename_volume',          @arguments) }
sub volume_resize          (@arguments) { return _call('volume_resize',          @arguments) }
sub volume_size_info       (@arguments) { return _call('volume_size_info',       @arguments) }
sub volume_snapshot        (@arguments) { return _call('volume_snapshot',        @arguments) }
sub volume_snapshot_delete (@arguments) { return _call('volume_snapshot_delete', @arguments) }
sub volume_snapshot_info   (@arguments) { return _call('volume_snapshot_info',   @arguments) }
sub rename_snapshot        (@arguments) { return _call('rename_snapshot',        @arguments) }

sub volume_snapshot_rollback (@arguments) {
    _call('volume_rollback_is_possible', @arguments);
    return _call('volume_snapshot_rollback', @arguments);
}

1;
