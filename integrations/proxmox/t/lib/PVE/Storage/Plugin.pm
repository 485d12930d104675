package PVE::Storage::Plugin;

# Stands in for the base class of Proxmox's storage plugins, which Debian does not package. It has
# no storage methods, so the tests fail if the plugin depends on an inherited one.

use v5.36;

sub lookup ($class, $type) {
    my $plugin = 'PVE::Storage::Custom::AshlarPlugin';
    return $type eq $plugin->type ? $plugin : die "unknown storage type $type\n";
}

1;
