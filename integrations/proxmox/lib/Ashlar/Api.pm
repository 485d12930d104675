package Ashlar::Api;

# A client of the HTTPS API that fails over between nodes. All attempts of one change carry the
# same Idempotency-Key, so the cluster executes it once. Values in responses are tainted.

use v5.36;

use Exporter qw(import);
use HTTP::Tiny;
use JSON        ();
use List::Util  qw(first max min);
use Time::HiRes ();

use Ashlar::System qw(now pass_alarm read_file write_file);

our @EXPORT_OK = qw(random_id route);

my $DEFAULT_PORT = 7480;

# Below the 60 s for which Proxmox lets an operation hold the storage lock.
my $DEADLINE_SECONDS = 45;

# A node may take 15 s to answer a change with not_fenced.
my $READ_SECONDS   = 5;
my $CHANGE_SECONDS = 20;

# The status with which HTTP::Tiny reports every exception, such as a connection or TLS error.
my $NO_RESPONSE = 599;

my $CODEC = JSON->new->utf8->canonical;

# Takes addresses (separated by commas), ca_file and token. Optional: deadline_seconds for each
# request including its retries, and hint_file, where processes share the address to try first.
sub new ($class, %options) {
    my @addresses = parse_addresses($options{addresses});
    my ($token) = $options{token} =~ /\A([!-~]+)\z/
        or die "the Ashlar token must be one word, as printed by 'ashlar token create'\n";
    die "cannot read $options{ca_file}; copy /etc/ashlar/tls/ca.crt from an Ashlar node there\n"
        if read_file($options{ca_file}) eq '';

    my $hint = $options{hint_file} ? read_file($options{hint_file}) : '';
    return bless {
        addresses        => \@addresses,
        current          => (first { $addresses[$_] eq $hint } keys @addresses) // 0,
        hint_file        => $options{hint_file},
        deadline_seconds => $options{deadline_seconds} // $DEADLINE_SECONDS,
        http             => HTTP::Tiny->new(
            agent           => 'ashlar-proxmox',
            default_headers => { Authorization => "Bearer $token" },
            verify_SSL      => 1,
            SSL_options     => { SSL_ca_file => $options{ca_file} },
            max_redirect    => 0,
            map { $_ => undef } qw(proxy http_proxy https_proxy),
        ),
    }, $class;
}

# Returns untainted HOST:PORT strings.
sub parse_addresses ($list) {
    my @addresses;
    for my $address (grep { $_ ne '' } split /[,\s]+/, $list) {
        my ($host, $port) = $address =~ /\A ([[:alnum:].-]+ | \[ [[:xdigit:]:.]+ \]) (?: :(\d{1,5}) )? \z/ax
            or die "'$address' is not an address; use HOST, HOST:PORT or [IPV6]:PORT\n";
        push @addresses, "$host:" . ($port // $DEFAULT_PORT);
    }
    die "no address is given; list the Ashlar nodes, separated by commas\n" if !@addresses;
    return @addresses;
}

# Builds a request path from unescaped segments.
sub route (@segments) {
    return join '/', '/v1', map { s/([^\w.:@-])/sprintf '%%%02X', ord $1/aegr } @segments;
}

# Not rand(): the workers that Proxmox forks would share its seed.
sub random_id () {
    open my $source, '<:unix', '/dev/urandom' or die "cannot open /dev/urandom: $!\n";
    sysread $source, my $bytes, 16 or die "cannot read /dev/urandom: $!\n";
    close $source;
    return unpack 'H*', $bytes;
}

sub get ($self, $path) {
    return _body($self->_request('GET', $path));
}

# Like get, but returns undef if the object does not exist.
sub find ($self, $path) {
    my $response = $self->_request('GET', $path);
    return $response->{code} eq 'not_found' ? undef : _body($response);
}

# Makes a change. The error codes in @accepted count as success. Returns nothing, because a retry
# may learn only that the change was made (done_before).
sub change ($self, $method, $path, $body = undef, @accepted) {
    my $response = $self->_request($method, $path, $body);
    _body($response) if !grep { $_ eq $response->{code} } 'done_before', @accepted;
    return;
}

# Succeeds if the object does not exist.
sub remove ($self, $path) {
    return $self->change('DELETE', $path, undef, 'not_found');
}

sub _body ($response) {
    return $response->{body} if $response->{success};
    die "Ashlar: $response->{problem}\n";
}

sub _request ($self, $method, $path, $body = undef) {
    my %request;
    $request{headers}{'Idempotency-Key'} = random_id() if $method ne 'GET';
    if (defined $body) {
        $request{headers}{'Content-Type'} = 'application/json';
        $request{content} = $CODEC->encode($body);
    }

    my $addresses = $self->{addresses};
    my $deadline  = now() + $self->{deadline_seconds};
    my ($attempts, $untrusted, %problems) = (0, 0);
    while (now() < $deadline && $untrusted < @{$addresses}) {
        my $address = $addresses->[ $self->{current} ];
        my $round   = 1 + int($attempts / @{$addresses});
        my $timeout = $method eq 'GET' ? $READ_SECONDS * $round : $CHANGE_SECONDS;
        $self->{http}->timeout(max(1, min($timeout, $deadline - now())));

        my $response = pass_alarm(sub { _parse($self->{http}->request($method, "https://$address$path", \%request)) });
        return $response if !_is_transient($response);

        $problems{$address} = $response->{problem};
        $untrusted = $response->{problem} =~ /certificate verify failed|hostname verification/ ? $untrusted + 1 : 0;
        $self->_fail_over;
        Time::HiRes::sleep(0.5) if ++$attempts % @{$addresses} == 0;
    }
    my $details = join '; ', map { "$_: $problems{$_}" } sort keys %problems;
    my $remedy  = $untrusted ? 'check ashlar-ca and ashlar-nodes' : "check 'ashlar health' and the network";
    die "Ashlar: no node completed $method $path ($details); $remedy\n";
}

sub _fail_over ($self) {
    $self->{current} = ($self->{current} + 1) % @{ $self->{addresses} };
    write_file($self->{hint_file}, $self->{addresses}[ $self->{current} ]) if $self->{hint_file};
    return;
}

# Adds body, code and problem to a response of HTTP::Tiny.
sub _parse ($response) {
    my $content = $response->{content} // '';
    my $body    = eval { $CODEC->decode($content) };
    return { %{$response}, body => $body, code => '' } if $response->{success} && ($body || $content eq '');

    my %failure = ref $body eq 'HASH' ? %{$body} : ();
    my $problem =
          $response->{status} == $NO_RESPONSE ? $content =~ s/\s+\z//r
        : $failure{message} ? join '; ', grep { length } @failure{qw(message remedy)}
        :                     "unexpected response with status $response->{status}";
    return { status => $response->{status}, code => $failure{code} // '', problem => $problem };
}

# The code stale means that a volume's owner changed during the request, which had no effect.
sub _is_transient ($response) {
    return $response->{status} >= 500 || $response->{status} == 429 || $response->{code} eq 'stale';
}

1;
