#!/usr/bin/perl -T
# The plugin's life cycle, in steps that ProxmoxIT runs on two hosts while it stops and starts a node.
#
#   perl -T life-cycle.pl STEP...

use v5.36;

use Fcntl qw(SEEK_SET);
use HTTP::Tiny;
use Test::More;

use PVE::Storage;

use Ashlar::Api qw(route);
use Ashlar::Iscsi;
use Ashlar::System qw(read_file run wait_until);
use Host           qw(device_bytes device_paths error_of get_mark leftovers open_device put_mark);

my $STORAGE = 'ashlar-test';
my $MIB     = 1 << 20;
my $NODES   = 3;

my $CFG    = PVE::Storage::config();
my $SCFG   = $CFG->{ids}{$STORAGE} // BAIL_OUT("storage.cfg has no storage $STORAGE");
my $PLUGIN = PVE::Storage::Plugin->lookup('ashlar');
my $TOKEN  = read_file('/root/token');

# Calls a function of PVE::Storage.
sub pve ($function, @arguments) {
    return PVE::Storage->can($function)->($CFG, @arguments);
}

sub volid ($name) {
    return "$STORAGE:$name";
}

sub api () {
    return Ashlar::Api->new(addresses => $SCFG->{'ashlar-nodes'}, ca_file => '/etc/pve/ashlar-ca.crt', token => $TOKEN);
}

sub allocate ($vmid, $name = undef, $kib = 8192) {
    return pve('vdisk_alloc', $STORAGE, $vmid, 'raw', $name, $kib);
}

# Returns the device.
sub activate ($volid, $snapshot = undef) {
    pve('activate_volumes', [$volid], $snapshot);
    return scalar pve('path', $volid, $snapshot);
}

sub listed (@filter) {
    return [ sort map { $_->{volid} =~ s/.*://r } @{ pve('vdisk_list', $STORAGE, @filter)->{$STORAGE} } ];
}

sub mapped_hosts ($volume) {
    return scalar @{ api()->get(route('volumes', $volume))->{mappings} };
}

# Does what pvestatd does, until the condition holds.
sub poll_until ($condition) {
    return wait_until(120, sub { pve('activate_storage', $STORAGE); $condition->() });
}

sub refused_configurations () {
    my $add = sub ($token, %changes) {
        return error_of(sub { $PLUGIN->on_add_hook($STORAGE, { %{$SCFG}, %changes }, password => $token) });
    };
    like($add->(undef),                                    qr/token is missing/, 'no token');
    like($add->("a\r\nb"),                                 qr/one word/,         'a token that would add a header');
    like($add->('wrong'),                                  qr/Ashlar: .*token/,  'a wrong token');
    like($add->($TOKEN, pool => 'none'),                   qr/no pool 'none'/,   'an unknown pool');
    like($add->($TOKEN, 'ashlar-ca' => '/root/none'),      qr/cannot read/,      'no CA file');
    like($add->($TOKEN, 'ashlar-ca' => '/root/other.crt'), qr/verify failed/,    "another cluster's CA");
    like($add->($TOKEN, 'ashlar-nodes' => 'http://a/'),    qr/not an address/,   'a URL');
    ok(!-e "/etc/pve/priv/storage/$STORAGE.pw", 'no token is stored');
    return;
}

sub add_storage () {
    $PLUGIN->on_add_hook($STORAGE, $SCFG, password => $TOKEN);
    ok($SCFG->{shared}, 'the storage is shared');
    is((stat "/etc/pve/priv/storage/$STORAGE.pw")[2] & oct 777, oct 600, 'only root reads the token');
    like(error_of(sub { $PLUGIN->on_update_hook_full($STORAGE, $SCFG, {}, undef, { password => 'wrong' }) }),
        qr/token/, 'a wrong token does not replace the right one');
    ok(poll_until(sub { (() = glob '/sys/class/iscsi_session/*') == $NODES }), 'a session with each node');
    is_deeply(leftovers(), [], 'no devices yet');
    return;
}

sub names () {
    my $state = 'vm-100-state-' . 'x' x 40;
    is(allocate(100),                           volid('vm-100-disk-1'),    'a name that another pool has is skipped');
    is(allocate(100, 'vm-100-cloudinit', 4096), volid('vm-100-cloudinit'), 'a cloud-init volume');
    is(allocate(100, $state, 1),                volid($state),             'a state volume with the longest name');
    is(allocate(101),                           volid('vm-101-disk-0'),    "another guest's disk");
    is(scalar pve('volume_size_info', volid($state)), 4096,                'sizes are rounded up');
    is_deeply(listed(100), [ 'vm-100-cloudinit', 'vm-100-disk-1', $state ], 'other pools and prefixes are not listed');
    is_deeply(listed(undef, [ volid('vm-101-disk-0') ]), ['vm-101-disk-0'], 'a listing of given volumes');

    my $info = pve('storage_info')->{$STORAGE};
    is_deeply([ @{$info}{qw(active total)}, $info->{used} + $info->{avail} ], [ 1, (1024 * $MIB) x 2 ], 'the quota');

    like(error_of(sub { allocate(101, 'vm-101-disk-0') }),    qr/exists already/, 'an image is not handed out twice');
    like(error_of(sub { allocate(101, 'vm-100-disk-9') }),    qr/use vm-101-/,    "another guest's name");
    like(error_of(sub { allocate(101, 'vm-101-../a') }),      qr/not an image/,   'a path as a name');
    like(error_of(sub { allocate(101, undef, 2048 * 1024) }), qr/quota/,          'the quota applies');
    like(error_of(sub { pve('vdisk_free', volid('vm-100-disk-0')) }), qr/in the pool other/, "another pool's image");

    my $long = volid($state =~ s/100/102/r);
    is(pve('rename_volume', volid($state), 102, $long =~ s/.*://r), $long, "rename, attempt $_") for 1, 2;
    is_deeply(listed(102), [ $long =~ s/.*://r ], 'the long name is listed');
    pve('vdisk_free', $_) for $long, $long, map { volid($_) } qw(vm-100-cloudinit vm-100-disk-1 vm-101-disk-0);
    is_deeply(listed(), [], 'all are deleted, one of them twice');
    return;
}

sub snapshots () {
    my $disk = allocate(110);
    my $path = activate($disk);
    is(device_paths($path), $NODES, 'a path through each node');
    put_mark($path, 0, 'first');
    pve('volume_snapshot', $disk, 'one');

    my $guest = open_device($path);
    is(activate($disk), $path, 'activation can be repeated');
    pve('volume_resize', $disk, 16 * $MIB, 1) for 1, 2;
    is(device_bytes($path), 16 * $MIB, 'the open device has grown');
    is(get_mark($path, 0),  'first',   'and has its data');
    put_mark($path, $_, 'second') for 0, 12 * $MIB;
    pve('volume_snapshot', $disk, 'two');
    like(error_of(sub { pve('volume_snapshot', $disk, 'one') }), qr/exists already/,
        'an old snapshot is not a new one');
    like(error_of(sub { pve('volume_snapshot_rollback', $disk, 'one') }), qr/in use/, 'no rollback under a guest');
    is(get_mark($path, 0), 'second', 'whose device still works');
    close $guest;

    pve('volume_snapshot_rollback', $disk, 'one');
    is(get_mark(activate($disk), 0), 'first',  'rollback to the older snapshot');
    is(device_bytes($path),          8 * $MIB, 'with its size');
    is_deeply([ sort keys %{ pve('volume_snapshot_info', $disk) } ], [qw(one two)], 'no snapshot is added or lost');

    my $frozen = activate($disk, 'two');
    is(get_mark($frozen, 12 * $MIB), 'second', 'a snapshot is attached, as for a backup');
    like(error_of(sub { put_mark($frozen, 0, 'no') }), qr/Read-only|not permitted/, 'read-only');
    my $clone = pve('vdisk_clone', $disk, 111, 'two');
    pve('volume_snapshot_delete', $disk, 'two') for 1, 2;
    ok(!-l $frozen, 'deleting it detaches it');

    pve('rename_snapshot', $disk, 'one', 'uno');
    is(get_mark(activate($disk, 'uno'), 0), 'first', 'a renamed snapshot');
    pve('vdisk_free', $disk);
    is(get_mark(activate($clone), 12 * $MIB), 'second', 'a clone outlives its source');
    pve('vdisk_free', $clone);
    is_deeply(leftovers(), [], 'no device is left');
    return;
}

# The host must not expose a guest's partitions, or its LVM would activate the volume groups in them.
sub partitioned_disk () {
    my $disk      = allocate(115);
    my $partition = pack 'x4 C x3 V V', 0x8e, 2048, 4096;
    put_mark(pve('map_volume', $disk), 0, pack 'x446 a64 n', $partition, 0x55aa);
    pve('unmap_volume', $disk);
    is_deeply(leftovers(), [], 'a volume is mapped and unmapped without activation');

    pve('volume_resize', $disk, 12 * $MIB, 0);
    my $path = pve('map_volume', $disk);
    is(device_bytes($path), 12 * $MIB, 'a detached volume has grown');
    run('udevadm', 'settle');
    like(run('kpartx', '-l', $path), qr/0 4096 \S+ 2048/, 'the disk has a partition');
    is_deeply([ glob '/dev/disk/by-id/dm-uuid-part*' ], [], 'which has no multipath device');
    pve('vdisk_free', $disk);
    return is_deeply(leftovers(), [], 'no device is left');
}

# LVM's udev rule activates the volume group on a device whose type is LVM2_member.
sub physical_volume () {
    my $disk  = allocate(116);
    my $label = pack 'x512 a8 Q< V V a8 a32', 'LABELONE', 1, 0x3cb0b085, 32, 'LVM2 001', 'a' x 32;
    put_mark(activate($disk), 0, $label);
    pve('deactivate_volumes', [$disk]);

    activate($disk);
    run('udevadm', 'settle');
    my $types = join "\n", grep { /ID_FS_/ } split /\n/, run('udevadm', 'info', '--export-db');
    like($types, qr/ID_FS_VERSION=LVM2/, 'udev has found the physical volume');
    unlike($types, qr/LVM2_member/, 'and hides it from LVM');
    pve('vdisk_free', $disk);
    return is_deeply(leftovers(), [], 'no device is left');
}

# A disk is left at the LUN from another volume. The LUN needs flat space addressing.
sub reused_lun () {
    my ($api, $host, $lun) = (api(), Ashlar::Iscsi::initiator(), 300);
    my ($former, $disk) = map { allocate($_) } 120, 121;
    put_mark(activate($disk), 0, 'mine');
    pve('deactivate_volumes', [$disk]);

    my $mapping = route('hosts', $host, 'volumes', "$SCFG->{'ashlar-prefix'}.vm-120-disk-0");
    my $other   = $mapping =~ s/vm-120/vm-121/r;
    $api->change('PUT', $mapping, { lun => $lun });
    my $guest = open_device(activate($former));
    put_mark(scalar pve('path', $former), 0, 'former');
    $api->remove($mapping);
    like(error_of(sub { $api->change('PUT', $other, { lun => $lun }) }), qr/LUN $lun/, 'the LUN is refused');
    $api->change('PUT', "$other?assumeDetached=true", { lun => $lun });
    my $path = activate($disk);
    is(get_mark($path, 0),  'mine', 'the device leads to its own volume');
    is(device_paths($path), $NODES, 'on all paths');
    is(scalar(grep { /queue_if_no_path/ } split /\n/, run('dmsetup', 'table')), 1, 'only the new device queues I/O');
    isnt(error_of(sub { put_mark(scalar pve('path', $former), 0, 'stray') }), '', 'the former device fails');
    close $guest;

    # The same for disks that the plugin has no record of.
    pve('deactivate_volumes', [ $former, $disk ]);
    $api->change('PUT', $mapping, { lun => $lun });
    my $iscsi = Ashlar::Iscsi->new($api->get(route('status'))->{target});
    wait_until(60, sub { Ashlar::Iscsi::scan($_, $lun) for $iscsi->sessions; $iscsi->disks == $NODES })
        or die "the disks did not appear\n";
    $api->remove($mapping);
    $api->change('PUT', "$other?assumeDetached=true", { lun => $lun });
    is(get_mark(activate($disk), 0), 'mine', 'unknown disks at the LUN are replaced');
    pve('vdisk_free', $_) for $former, $disk;
    ok(wait_until(60, sub { !@{ leftovers() } }), 'no device is left') or diag(explain(leftovers()));
    return;
}

sub transfers () {
    my $disk = allocate(130);
    put_mark(activate($disk), 5 * $MIB, 'moved');
    my $stream = open_device('/tmp/stream', Fcntl::O_RDWR | Fcntl::O_CREAT);
    pve('volume_export', $stream, $disk, 'raw+size', undef, undef, 0);
    is(-s $stream, 8 + 8 * $MIB, 'an export has the size and the data');

    my $import = sub ($may_rename) {
        sysseek $stream, 0, SEEK_SET;
        return pve('volume_import', $stream, $disk, 'raw+size', undef, undef, 0, $may_rename);
    };
    like(error_of(sub { $import->(0) }), qr/exists already/, 'an import overwrites nothing');
    my $copy = $import->(1);
    is(get_mark(activate($copy), 5 * $MIB), 'moved', 'an import under another name');
    pve('vdisk_free', $_) for $disk, $copy;
    truncate $stream, $MIB;
    like(error_of(sub { $import->(0) }), qr/ends early/, 'a truncated stream');
    is_deeply(listed(), [], 'leaves no image');
    return;
}

sub migration_source () {
    put_mark(activate(allocate(140)), 0, 'from the source');
    return ok(-b pve('path', volid('vm-140-disk-0')), 'the guest runs on the source');
}

sub migration_target () {
    my $path = activate(volid('vm-140-disk-0'));
    is(mapped_hosts("$SCFG->{'ashlar-prefix'}.vm-140-disk-0"), 2, 'both hosts are mapped');
    is(get_mark($path, 0), 'from the source',                     'the target reads what the source wrote');
    put_mark($path, $MIB, 'from the target');
    return;
}

sub migration_end () {
    my $disk = volid('vm-140-disk-0');
    is(get_mark(scalar pve('path', $disk), $MIB), 'from the target', 'the source still has access');
    pve('deactivate_volumes', [$disk]) for 1, 2;
    is(mapped_hosts("$SCFG->{'ashlar-prefix'}.vm-140-disk-0"), 1, 'only the target is mapped');
    is_deeply(leftovers(), [], 'the source has no device left');
    return;
}

# The first address is dead, the attached disk has a dead path, and every change is sent twice,
# because the response to its first attempt is lost.
sub node_down () {
    my ($request, %answered) = HTTP::Tiny->can('request');
    local *HTTP::Tiny::request = sub ($http, $method, $url, $options) {
        my $response = $request->($http, $method, $url, $options);
        my $key      = $options->{headers}{'Idempotency-Key'};
        return $key && $response->{success} && !$answered{$key}++ ? { status => 599, content => 'lost' } : $response;
    };

    my $running = volid('vm-140-disk-0');
    my $guest   = open_device(scalar pve('path', $running));
    pve('volume_resize', $running, 24 * $MIB, 1);
    put_mark(scalar pve('path', $running), 20 * $MIB, 'grown');
    ok(pve('storage_info')->{$STORAGE}{active}, 'the storage is active');

    my $disk = allocate(150);
    put_mark(activate($disk), 0, 'golden');
    pve('volume_snapshot', $disk, 'clean');
    put_mark(scalar pve('path', $disk), 0, 'dirty');
    pve('volume_snapshot_rollback', $disk, 'clean');
    pve('volume_snapshot_delete',   $disk, 'clean');
    my $template = volid('base-150-disk-0');
    is(pve('vdisk_create_base', $disk), $template, "a template, attempt $_") for 1, 2;
    my ($one, $two) = map { pve('vdisk_clone', $template, 151) } 1, 2;
    is_deeply(listed(151), [qw(vm-151-disk-0 vm-151-disk-1)], 'two linked clones');

    is(get_mark(activate($one), 0), 'golden', "a clone has the template's data");
    put_mark(scalar pve('path', $one), 0, 'changed');
    my $path = activate($template);
    is(get_mark($path, 0), 'golden', 'the template is unchanged');
    like(error_of(sub { put_mark($path, 0, 'no') }), qr/Read-only|not permitted/, 'and read-only');
    pve('vdisk_free', $_) for $template, $two;

    my $renamed = pve('rename_volume', $one, 152);
    is($renamed,                                   volid('vm-152-disk-0'), 'a clone goes to another guest');
    is(get_mark(activate($renamed), 0),            'changed',              'with its data, and without its template');
    is(device_paths(scalar pve('path', $renamed)), $NODES - 1,             'through the remaining nodes');
    return ok(scalar %answered, 'responses were lost');
}

sub node_back () {
    my @paths = map { scalar pve('path', volid($_)) } qw(vm-140-disk-0 vm-152-disk-0);
    for my $path (@paths) {
        ok(poll_until(sub { device_paths($path) == $NODES }), "$path has all paths again");
    }
    my @marks = map { get_mark($paths[0], $_ * $MIB) } 0, 1, 20;
    is_deeply(\@marks, [ 'from the source', 'from the target', 'grown' ], 'the migrated and grown disk has its data');
    return;
}

sub delete_elsewhere () {
    pve('vdisk_free', volid($_)) for @{ listed() };
    return is_deeply(listed(), [], 'images that another host has attached are deleted');
}

sub remove_storage () {
    ok(poll_until(sub { !@{ leftovers() } }), 'their stale devices are removed') or diag(explain(leftovers()));
    $PLUGIN->on_delete_hook($STORAGE, $SCFG);
    return ok(!-e "/etc/pve/priv/storage/$STORAGE.pw", 'the token is removed');
}

local $ENV{PATH} = '/usr/bin';
my @warnings;
local $SIG{__WARN__} = sub ($text) { push @warnings, $text; diag($text) };
ok(${^TAINT}, 'taint mode');
for my $step (@ARGV) {
    subtest $step => main->can($step) // BAIL_OUT("there is no step $step");
}
is_deeply([ grep { !/iSCSI login/ } @warnings ], [], 'no warnings');
done_testing();
