#!/usr/bin/perl -T
# What the plugin does without a cluster or a device.

use v5.36;

use File::Temp;
use IO::Socket::IP;
use IO::Socket::SSL::Utils qw(CERT_create PEM_cert2file);
use Test::More;

use PVE::Storage;

use Ashlar::Api qw(route);
use Ashlar::Device;
use Ashlar::Images;
use Host qw(error_of);

my $PLUGIN = PVE::Storage::Plugin->lookup('ashlar');

subtest "the API version is the host's, up to the tested one" => sub {
    for my $case ([ 10, 10 ], [ 11, 11 ], [ 15, 15 ], [ 16, 15 ]) {
        no warnings 'redefine';    ## no critic (ProhibitNoWarnings)
        local *PVE::Storage::APIVER = sub () { $case->[0] };
        is($PLUGIN->api, $case->[1], "on version $case->[0]");
    }
};

subtest 'the names that Proxmox uses are accepted' => sub {
    for my $name (qw(vm-100-disk-0 vm-100-cloudinit vm-100-state-before_upgrade vm-100-fleece-1 base-100-disk-0)) {
        my $is_template = $name =~ /\Abase/;
        is_deeply([ $PLUGIN->parse_volname($name) ], [ 'images', $name, 100, undef, undef, $is_template, 'raw' ],
            $name);
    }
    for my $name ('', 'vm-100', 'vm-0-a', 'vm-100-a/b', 'vm-100-a@b', "vm-100-a\n", 'vm-100-a b', 'vm-100-' . 'a' x 57)
    {
        like(error_of(sub { $PLUGIN->parse_volname($name) }), qr/not an image name/, 'refused: ' . quotemeta $name);
    }
    like(error_of(sub { $PLUGIN->path({}, 'vm-1-a', 's', '../x') }), qr/not a snapshot name/, 'a path as a snapshot');
};

subtest "volume names are unique, and others' volumes are no images" => sub {
    my $images = Ashlar::Images->new(prefix => 'p' x 20);
    my @long   = map { 'vm-100-state-' . 'x' x 39 . $_ } qw(a b);
    my @names  = map { $images->volume_name($_) } @long;
    is(length $names[0], 63, 'a long name is shortened');
    isnt($names[0], $names[1], 'and stays unique');
    is($images->image_name({ name => $images->volume_name('vm-1-a') }), 'vm-1-a', 'a short name');
    is($images->image_name({ name => $_ }), undef, "not $_") for 'q.vm-1-a', 'p' x 20 . '.db', 'p' x 20 . '.vm-1-a@b';
};

subtest 'a path needs no request' => sub {
    is_deeply([ $PLUGIN->path({}, 'vm-7-disk-0', 'fast') ], [ '/dev/ashlar/fast/vm-7-disk-0', 7, 'images' ],
        'an image');
    is_deeply(
        $PLUGIN->qemu_blockdev_options({}, 'fast', 'vm-7-disk-0', '10.0', { 'snapshot-name' => 'one' }),
        { driver => 'host_device', filename => '/dev/ashlar/fast/vm-7-disk-0@one' },
        'a snapshot for QEMU'
    );
};

subtest 'features depend on the source' => sub {
    my $has = sub (@source) {
        return join ' ',
            grep { $PLUGIN->volume_has_feature({}, $_, 's', @source) }
            qw(clone copy rename replicate snapshot sparseinit template);
    };
    is($has->('vm-1-a'),        'copy rename snapshot sparseinit template', 'an image');
    is($has->('vm-1-a', 'one'), 'clone copy',                               'a snapshot');
    is($has->('base-1-a'),      'clone copy sparseinit',                    'a template');
};

subtest 'addresses and paths' => sub {
    is_deeply(
        [ Ashlar::Api::parse_addresses('192.0.2.1, a.example:1,[2001:db8::1]') ],
        [ '192.0.2.1:7480', 'a.example:1', '[2001:db8::1]:7480' ],
        'the default port'
    );
    like(error_of(sub { Ashlar::Api::parse_addresses($_) }), qr/address/, "not '$_'")
        for '', 'a/b', '2001:db8::1', 'u@a';
    is(route('hosts', 'a/b?c d'), '/v1/hosts/a%2Fb%3Fc%20d', 'segments are escaped');
};

subtest "the timeout of Proxmox's storage lock ends a request" => sub {
    my $ca = File::Temp->new;
    PEM_cert2file((CERT_create(CA => 1))[0], $ca->filename);
    my $silent = IO::Socket::IP->new(LocalHost => '127.0.0.1', Listen => 8);
    my $api    = Ashlar::Api->new(
        addresses        => '127.0.0.1:' . $silent->sockport,
        ca_file          => $ca->filename,
        token            => 'token',
        deadline_seconds => 4
    );
    local $SIG{ALRM} = sub (@) { die "locked command timed out - aborting\n" };
    alarm 1;
    is(error_of(sub { $api->remove(route('volumes', 'a')) }), "locked command timed out - aborting\n", 'no retry');
};

is(Ashlar::Device::wwid_of('fffffff1-2345-6789-abcd-ef0123456789'), '3602a51012cba9876abcdef0123456789', 'the WWID');

done_testing();
