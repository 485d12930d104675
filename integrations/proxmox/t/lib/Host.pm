package Host;

# What the tests observe on the host, without the plugin's help: data, disks and multipath maps.

use v5.36;

use Cwd      qw(realpath);
use Exporter qw(import);
use Fcntl    qw(O_RDONLY O_WRONLY SEEK_END SEEK_SET);
use IO::Handle;

use Ashlar::System qw(read_file);

our @EXPORT_OK = qw(device_bytes device_paths error_of get_mark leftovers open_device put_mark);

my $BLOCK_BYTES = 4096;

# Returns the error that $code dies with, or ''.
sub error_of ($code) {
    return eval { $code->(); 1 } ? '' : $@;
}

# As a running guest holds it.
sub open_device ($path, $mode = O_RDONLY) {
    sysopen my $device, $path, $mode or die "cannot open $path: $!\n";
    return $device;
}

sub device_bytes ($path) {
    return sysseek open_device($path), 0, SEEK_END;
}

# Writes a block that starts with $text.
sub put_mark ($path, $offset, $text) {
    my $device = open_device($path, O_WRONLY);
    sysseek $device, $offset, SEEK_SET or die "cannot seek in $path: $!\n";
    syswrite $device, pack "a$BLOCK_BYTES", $text or die "cannot write $path: $!\n";
    $device->sync or die "cannot write $path: $!\n";
    return;
}

# Returns the text of put_mark, read past the page cache; '' for zeros.
sub get_mark ($path, $offset) {
    my $blkflsbuf = 0x1261;
    my $device    = open_device($path);
    ioctl $device, $blkflsbuf, 0 or die "cannot drop the cache of $path: $!\n";
    sysseek $device, $offset, SEEK_SET or die "cannot seek in $path: $!\n";
    sysread $device, my $block, $BLOCK_BYTES or die "cannot read $path: $!\n";
    return $block =~ s/\0+\z//r;
}

sub device_paths ($path) {
    my $map   = realpath($path) =~ s{.*/}{}r;
    my @paths = glob "/sys/block/$map/slaves/*";
    return scalar @paths;
}

sub leftovers () {
    my @wwids = grep { m{\A/3602a510} } split /\n/, read_file('/etc/multipath/wwids');
    return [ @wwids, glob '/sys/block/sd* /sys/block/dm-* /sys/class/scsi_device/* /dev/ashlar/*/*' ];
}

1;
