package Ashlar::System;

# Files, locks and child processes. Safe in taint mode. Does not use alarm(), because Proxmox
# has one pending while it holds a storage lock.

use v5.36;

use Exporter       qw(import);
use Fcntl          qw(LOCK_EX LOCK_NB O_CREAT O_TRUNC O_WRONLY);
use File::Basename qw(dirname);
use File::Path     qw(make_path);
use IO::Select;
use IPC::Open3  qw(open3);
use POSIX       qw(WNOHANG);
use Time::HiRes qw(CLOCK_MONOTONIC clock_gettime);

our @EXPORT_OK = qw(entries now pass_alarm read_file remove_file run try_lock try_run wait_until write_file write_sysfs);

my $COMMAND_SECONDS = 30;
my $POLL_SECONDS    = 0.2;

sub now () {
    return clock_gettime(CLOCK_MONOTONIC);
}

# Runs $code, which catches exceptions, and returns its scalar result. Proxmox ends an operation that
# has held a lock for too long by dying in its alarm handler, so that exception is thrown again.
sub pass_alarm ($code) {
    my $handler = $SIG{ALRM};
    return scalar $code->() if ref $handler ne 'CODE';

    my $timeout;
    my $result = do {
        local $SIG{ALRM} = sub (@signal) {
            return if eval { $handler->(@signal); 1 };
            $timeout = $@;
            die $timeout;    ## no critic (RequireCarping)
        };
        $code->();
    };
    die $timeout if defined $timeout;    ## no critic (RequireCarping)
    return $result;
}

# Returns the first true result of $condition, or undef after the timeout.
sub wait_until ($seconds, $condition) {
    my $deadline = now() + $seconds;
    my $result;
    until ($result = $condition->()) {
        last if now() >= $deadline;
        Time::HiRes::sleep($POLL_SECONDS);
    }
    return $result || undef;
}

# Returns the tainted contents without trailing white space, or '' if the file cannot be read.
sub read_file ($path) {
    open my $file, '<', $path or return '';
    my $text = do { local $/ = undef; <$file> };
    close $file;
    return ($text // '') =~ s/\s+\z//r;
}

# Replaces a file atomically. Only the owner can read it.
sub write_file ($path, $text) {
    make_path(dirname($path));
    my $temporary = dirname($path) . "/.new.$$";
    sysopen my $file, $temporary, O_WRONLY | O_CREAT | O_TRUNC, oct 600 or die "cannot write $path: $!\n";
    print {$file} $text or die "cannot write $path: $!\n";
    close $file         or die "cannot write $path: $!\n";
    rename $temporary, $path or die "cannot write $path: $!\n";
    return;
}

sub remove_file ($path) {
    unlink $path or $!{ENOENT} or die "cannot remove $path: $!\n";
    return;
}

# Ignores errors: a device may vanish at any time, so callers check the effect instead.
sub write_sysfs ($path, $text) {
    sysopen my $file, $path, O_WRONLY or return;
    syswrite $file, $text;
    close $file;
    return;
}

# Returns the untainted names in a directory that match $pattern as a whole.
sub entries ($directory, $pattern) {
    opendir my $handle, $directory or return;
    my @names = sort map { /\A($pattern)\z/ ? $1 : () } readdir $handle;
    closedir $handle;
    return @names;
}

# Returns a handle that holds the lock until it goes out of scope, or undef after the timeout.
sub try_lock ($path, $seconds) {
    make_path(dirname($path));
    sysopen my $file, $path, O_WRONLY | O_CREAT, oct 600 or die "cannot open $path: $!\n";
    return wait_until($seconds, sub { flock $file, LOCK_EX | LOCK_NB }) && $file;
}

# Runs a program without a shell. Returns whether it succeeded, and its output and errors.
sub try_run (@command) {
    local %ENV = (PATH => '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL => 'C');
    local $?   = 0;
    my ($input, $output);
    my $pid = pass_alarm(
        sub {
            return eval { open3($input, $output, undef, @command) };
        }
    ) // die "cannot run $command[0]; install open-iscsi and multipath-tools: $!\n";
    close $input;

    my $deadline = now() + $COMMAND_SECONDS;
    my $select   = IO::Select->new($output);
    my $text     = '';
    while (now() < $deadline) {
        next if !$select->can_read($POLL_SECONDS);
        next if sysread($output, $text, 4096, length $text) // $!{EINTR};
        waitpid $pid, 0;
        return ($? == 0, $text =~ s/\s+\z//r);
    }

    # A process in uninterruptible I/O outlives the signal, so the wait is bounded.
    kill 'KILL', $pid;
    wait_until(1, sub { waitpid $pid, WNOHANG });
    return (0, "no result after $COMMAND_SECONDS s");
}

sub run (@command) {
    my ($succeeded, $output) = try_run(@command);
    die "'@command' failed: $output\n" if !$succeeded;
    return $output;
}

1;
