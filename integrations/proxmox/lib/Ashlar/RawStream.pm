package Ashlar::RawStream;

# Proxmox's stream format raw+size: the size as 8 bytes, little-endian, and then the data.

use v5.36;

use Fcntl qw(O_RDONLY O_WRONLY SEEK_END SEEK_SET);
use IO::Handle;
use List::Util qw(min);

my $PIECE_BYTES = 1 << 20;

sub export_device ($path, $stream) {
    sysopen my $device, $path, O_RDONLY or die "cannot open $path: $!\n";
    my $bytes = sysseek $device, 0, SEEK_END or die "cannot seek in $path: $!\n";
    sysseek $device, 0, SEEK_SET or die "cannot seek in $path: $!\n";
    _write($stream, pack 'Q<', $bytes);
    for (my $offset = 0; $offset < $bytes; $offset += $PIECE_BYTES) {
        _write($stream, _read($device, min($PIECE_BYTES, $bytes - $offset)));
    }
    close $device;
    return;
}

sub read_size ($stream) {
    return unpack 'Q<', _read($stream, 8);
}

# The device must read as zeros, because zeros are not written.
sub import_device ($stream, $bytes, $path) {
    sysopen my $device, $path, O_WRONLY or die "cannot open $path: $!\n";
    for (my $offset = 0; $offset < $bytes; $offset += $PIECE_BYTES) {
        my $piece = _read($stream, min($PIECE_BYTES, $bytes - $offset));
        next if $piece !~ /[^\0]/;
        sysseek $device, $offset, SEEK_SET or die "cannot seek in $path: $!\n";
        _write($device, $piece);
    }
    $device->sync or die "cannot write $path: $!\n";
    close $device or die "cannot write $path: $!\n";
    return;
}

sub _read ($handle, $bytes) {
    my $data = '';
    while (length $data < $bytes) {
        my $count = sysread $handle, $data, $bytes - length $data, length $data;
        die "cannot read the image: $!\n"   if !defined $count && !$!{EINTR};
        die "the image's data ends early\n" if defined $count  && $count == 0;
    }
    return $data;
}

sub _write ($handle, $data) {
    my $offset = 0;
    while ($offset < length $data) {
        my $count = syswrite $handle, $data, length($data) - $offset, $offset;
        die "cannot write the image: $!\n" if !defined $count && !$!{EINTR};
        $offset += $count // 0;
    }
    return;
}

1;
